import assert from 'node:assert/strict'
import { until } from '../../../../test/helpers/until.ts'
import { batch, batchSettled, oneway, RemoteError } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

describe('errors in a batch', () => {
  const { daemon: start, context } = useFixtures()

  it('carry their data, like errors of single calls', async () => {
    const daemon = await start()
    const fail = (data: unknown): never => {
      throw new RemoteError('refused', { code: 1001, data })
    }
    const failures = {
      plain: () => fail({ at: new Date(5), bytes: Buffer.from('x') }),
      later: async () => fail(new Map([[1, 2n]])),
      wrong: () => fail(Symbol('cannot travel')),
      fine: () => 1,
    }
    daemon.provide('com.foo.failures', failures)
    const proxy = context().connect<typeof failures>(daemon.address, 'com.foo.failures')
    const settled = await batchSettled(proxy, (each) => [
      each.plain(),
      each.later(),
      each.wrong(),
      each.fine(),
    ])
    assert.deepEqual(
      settled.map((each) => (each.status === 'fulfilled' ? each.value : (each.reason as RemoteError).data)),
      [{ at: new Date(5), bytes: Buffer.from('x') }, new Map([[1, 2n]]), 'Symbol(cannot travel)', 1],
    )
  })
})

describe('one-way calls in a batch', () => {
  const { daemon: start, context } = useFixtures()

  it('do not delay the result of batch(), in either a one-way or a normal batch', async () => {
    const daemon = await start()
    const gate = Promise.withResolvers<void>()
    const notes: string[] = []
    const note = async (text: string): Promise<string> => {
      notes.push(text)
      await gate.promise
      notes.push(`${text} done`)
      return text
    }
    const fail = (): never => {
      throw new Error('nobody hears')
    }
    const methods = { tell: { oneway: true }, drop: { oneway: true } }
    daemon.provide(
      'com.foo.notes',
      { note, fail, tell: note, drop: fail, count: () => notes.length },
      { methods },
    )
    interface Notes {
      note(text: string): string
      fail(): void
      tell(text: string): void
      drop(): void
      count(): number
    }
    const proxy = context().connect<Notes>(daemon.address, 'com.foo.notes')
    assert.deepEqual(await batch(proxy, (each) => [each.tell('a'), each.drop(), each.count()]), [
      undefined,
      undefined,
      1,
    ])
    const both = await batch(oneway(proxy), (each) => [each.note('b'), each.fail(), each.note('never')])
    assert.deepEqual(both, [undefined, undefined, undefined])
    await until(() => notes.length === 2)
    gate.resolve()
    await until(() => notes.length === 4 && daemon.statistics.running === 0)
    assert.deepEqual(notes, ['a', 'b', 'a done', 'b done'])
    await batchSettled(oneway(proxy), (each) => [each.fail(), each.note('c')])
    await until(() => notes.includes('c done'))
  })
})
