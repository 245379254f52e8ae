import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { Engines, module, python } from '../../src/index.ts'
import { describeEngines } from '../started.ts'

describeEngines('a pool with Node.js and Python engines', { language: 'python', count: 1 }, (pythons) => {
  let nodes: Engines
  let both: Engines
  before(async () => {
    nodes = await Engines.start({ count: 1 })
    both = new Engines([...nodes, ...pythons()])
  })
  after(() => nodes.close())

  it('sends each function to the engines of its language', async () => {
    const items = [1, 2, 3, 4]
    const jobs = [
      both.map((value: number) => value + 1, items).toArray(),
      both.map(python<(value: number) => number>('lambda value: value + 2'), items).toArray(),
    ]
    deepEqual(await Promise.all(jobs), [
      [2, 3, 4, 5],
      [3, 4, 5, 6],
    ])
    const { platform } = module<typeof import('node:os')>('node:os')
    deepEqual(await Promise.all(items.map(() => both.run(platform))), Array(4).fill(process.platform))
  })

  it('reports through engines.each which engines cannot run a function', async () => {
    const [first, second] = await both.each.run((value: number) => value + 1, 1)
    deepEqual([first?.status, second?.status], ['fulfilled', 'rejected'])
    match(String(second?.status === 'rejected' && second.reason), /^TypeError: .* is in JavaScript/)
  })

  it('keeps working after some engines are closed', async () => {
    await nodes.close()
    equal(both.length, 1)
    equal(await both.run(python<() => number>('lambda: 1')), 1)
    await rejects(
      both.run(() => 1),
      /^TypeError: .* is in JavaScript, which none of these engines runs/,
    )
  })
})
