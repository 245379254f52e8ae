import { deepEqual, equal } from 'node:assert/strict'
import type { Progress } from '../../src/index.ts'
import { collect, range } from '../items.ts'
import { describeEngines } from '../started.ts'

const echo = <T>(item: T): T => item
const getLinks = (page: number) => (page < 8 ? [2 * page, 2 * page + 1] : [])

describeEngines('a map over a collection', { count: 2 }, (engines) => {
  it('runs the items that an array had at the call, if it is emptied or refilled', async () => {
    const batch: number[] = []
    const maps = [range(100), [7, 99], range(200).reverse()].map((items) => {
      batch.splice(0, batch.length, ...items)
      return { items, results: engines().map(echo, batch, { window: 2 }) }
    })
    for (const { items, results } of maps) deepEqual(await results.toArray(), items)
  })

  it('does not take the next batch if that begins with the same values', async () => {
    const array = [1]
    const set = new Set(array)
    const maps = [array, set].map((items) => engines().map(echo<number>, items))
    array.length = 0
    set.clear()
    await Promise.resolve()
    array.push(1, 2)
    set.add(1).add(2)
    deepEqual(await Promise.all(maps.map(collect)), [[1], [1]])
  })

  it('also copies a Set, a Map, a typed array, a Buffer and starmap', async () => {
    const set = new Set([1, 2])
    const map = new Map([[1, 2]])
    const array = Float64Array.of(1, 2)
    const buffer = Buffer.of(1, 2)
    const maps = [
      ...[set, array, buffer].map((items) => engines().map(echo<number>, items)),
      engines().starmap((key: number, value: number) => key + value, map),
    ]
    for (const collection of [set, map]) collection.clear()
    for (const collection of [array, buffer]) collection.fill(0)
    deepEqual(await Promise.all(maps.map(collect)), [[1, 2], [1, 2], [1, 2], [3]])
  })

  it('runs the items that its loop appends, even after the last result', async () => {
    const list = [1]
    for await (const links of engines().map(getLinks, list)) list.push(...links)
    equal(list.length, 15)

    const set = new Set([1])
    for await (const links of engines().map(getLinks, set, { ordered: false }))
      for (const link of links) set.add(link)
    equal(set.size, 15)
  })

  it('reports the size at the call as its total', async () => {
    const list = [1, 2, 3]
    let total: number | undefined
    const results = engines().map(echo, list, { progress: (progress) => ({ total } = progress) })
    list.length = 0
    await results.toArray()
    equal(total, 3)
  })

  it('counts appended items in its total', async () => {
    const list = [1]
    let last: number[] = []
    const progress = ({ done, total = 0 }: Progress) => (last = [done, total])
    for await (const links of engines().map(getLinks, list, { progress })) list.push(...links)
    deepEqual(last, [15, 15])
  })

  it('sees every change through an iterator', async () => {
    const list = range(20)
    const results: number[] = []
    for await (const item of engines().map(echo<number>, list.values(), { window: 1 }))
      if (results.push(item) === 1) list.splice(10, 10, 99)
    deepEqual(results, [...range(10), 99])
  })
})
