import { deepEqual, equal } from 'node:assert/strict'
import { BoundedMap } from '../../packages/shared/src/bounded-map.ts'

describe('BoundedMap', () => {
  const createFullMap = () => new BoundedMap<string | undefined, number>(2).set('a', 1).set('b', 2)

  it('evicts the oldest entry for a new key, even if that entry was just read', () => {
    const map = createFullMap()
    equal(map.get('a'), 1)
    deepEqual([...map.set('c', 3).keys()], ['b', 'c'])
  })

  it('makes an entry the newest when it is set again', () => {
    const map = createFullMap().set('a', 3)
    deepEqual([...map.values()], [2, 3])
    deepEqual([...map.set('c', 4).keys()], ['a', 'c'])
  })

  it('reuses the place of a deleted entry', () => {
    const map = createFullMap()
    map.delete('b')
    deepEqual([...map.set('c', 3).keys()], ['a', 'c'])
  })

  it('evicts the key undefined like any other', () => {
    deepEqual([...createFullMap().set(undefined, 3).set('c', 4).set('d', 5).keys()], ['c', 'd'])
  })

  it('keeps its maximum in getOrInsert and getOrInsertComputed', () => {
    const map = createFullMap()
    equal(map.getOrInsert('a', 9), 1)
    equal(map.getOrInsert('c', 3), 3)
    const length = map.getOrInsertComputed('four', (key = '') => key.length)
    equal(length, 4)
    deepEqual([...map.keys()], ['c', 'four'])
  })
})
