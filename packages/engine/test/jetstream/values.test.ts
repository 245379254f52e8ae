import { deepEqual, rejects, throws } from 'node:assert/strict'
import { Engines, float, kwargs, python, Table, tuple } from '../../src/index.ts'
import { checkSameItem, computeFingerprint } from '../../src/jetstream/fingerprint.ts'
import { packTask } from '../../src/jetstream/payload.ts'
import type { JetStreamQueue } from '../../src/jetstream.ts'
import { setColumnType } from '../../src/message/columns.ts'
import { resolveFunction } from '../../src/tasks/source.ts'
import { describeNats } from './nats.ts'

type UntypedFunction = (...args: unknown[]) => unknown

const show = python<UntypedFunction>('lambda *args, **named: repr([args, named])')

describeNats('values in a queue', (nats) => {
  let pythons: Engines
  let queue: JetStreamQueue
  let served: Promise<void>
  before(async () => {
    pythons = await Engines.start({ language: 'python', count: 1 })
    queue = await nats().open()
    served = queue.serve(pythons)
  })
  after(async () => {
    await queue.close()
    await served
    await pythons.close()
  })

  it('arrive as they do with engines.map, with and without args', async () => {
    const items = [kwargs({ year: 2024 }), float(1), tuple([1]), Buffer.from('item'), { $: 1 }, undefined]
    for (const [index, args] of [
      [],
      [Buffer.from('a'), kwargs({ share: float(1) })],
      [Buffer.from('b'), kwargs({ share: float(1) })],
    ].entries())
      deepEqual(
        await queue.map(show, items, { id: `map-${index}`, args }).toArray(),
        await pythons.map(show, items, { args }).toArray(),
      )
  })

  it('are spread by starmap', async () => {
    const items = [
      [1, 2],
      [3, kwargs({ a: 4 })],
    ]
    deepEqual(await queue.starmap(show, items, { id: 'star', args: [9] }).toArray(), [
      '[(1, 2, 9), {}]',
      "[(3, 9), {'a': 4}]",
    ])
    await rejects(
      queue.starmap(show, items, { id: 'star', args: [8] }).toArray(),
      /its item \d+ is different/,
    )
    await rejects(queue.submit(show, items, { id: 'wrong', args: 8 as never }), /args must be an array/)
  })

  it('fail only their own item if JavaScript cannot represent them', async () => {
    const make = python<UntypedFunction>('lambda n: n or {__import__("decimal").Decimal(1): 1, "1": 2}')
    const statuses = []
    for await (const { status } of queue.map(make, [0, 1], { id: 'keys' }).settled()) statuses.push(status)
    deepEqual(statuses, ['rejected', 'fulfilled'])
  })

  it('keep the fingerprint that earlier versions computed for a Table without column types', () => {
    const pack = (name: readonly unknown[]) =>
      packTask(resolveFunction(show), 0, new Table({ name }), { retries: 0, timeout: undefined })
    const stored = computeFingerprint(pack(['a']))
    checkSameItem(0, pack(setColumnType(['a'], 'str')), stored)
    throws(() => checkSameItem(0, pack(setColumnType(['b'], 'str')), stored), /its item 0 is different/)
  })
})
