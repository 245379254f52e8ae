import assert from 'node:assert/strict'
import { appendFileSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { until } from '../../../../test/helpers/until.ts'
import { collectWarnings } from '../../../../test/helpers/warnings.ts'
import { type CallLogEntry, callLog, invoke, ping, type Remote } from '../../src/index.ts'
import { withStoppedClock } from '../helpers/clock.ts'
import { useFixtures } from '../helpers/fixtures.ts'

const THIS_FILE_FRAME = /call-log\.test\.ts:\d+/

interface Stock {
  price(stock: object): number
  prices(): AsyncIterable<number>
  wrapped(): void
}

describe('callLog, when stack traces are not sent to callers', () => {
  const { daemon: start, context } = useFixtures()
  let entries: CallLogEntry[]
  let proxy: Remote<Stock>

  beforeEach(async () => {
    entries = []
    const daemon = await start({ stacks: false })
    daemon.use(callLog((entry) => entries.push(entry)))
    daemon.provide('com.foo.stock', {
      price: (stock: { price: { amount: number } }) => stock.price.amount,
      wrapped: () => {
        throw new Error('outside', { cause: new Error('inside') })
      },
      async *prices(): AsyncGenerator<number> {
        yield 1
        throw new Error('no more prices')
      },
    })
    proxy = context().connect(daemon.address, 'com.foo.stock')
  })

  it("logs the stack of a method's error and of its causes", async () => {
    await assert.rejects(async () => proxy.price({}), { remoteStack: undefined })
    assert.match(entries[0]?.stack ?? '', THIS_FILE_FRAME)
    await assert.rejects(async () => proxy.wrapped())
    assert.match(entries[1]?.stack ?? '', /outside.*caused by: Error: inside/s)
  })

  it('logs the stack of a failed one-way call', async () => {
    await invoke(proxy, 'price', [{}], { oneway: true })
    await until(() => entries.length > 0)
    assert.match(entries[0]?.stack ?? '', THIS_FILE_FRAME)
  })

  it('logs a second entry for a stream that fails after its call has returned', async () => {
    await assert.rejects(async () => {
      for await (const _ of proxy.prices()) void _
    }, /no more prices/)
    assert.deepEqual(
      entries.map(({ method, error }) => [method, error]),
      [
        ['prices', undefined],
        ['prices', 'Error: no more prices'],
      ],
    )
    assert.match(entries[1]?.stack ?? '', THIS_FILE_FRAME)
  })
})

describe('callLog, when its function rejects', () => {
  const { daemon: start, context } = useFixtures()

  it('warns, and fails no call', async () => {
    const daemon = await start()
    daemon.use(callLog(() => Promise.reject(new Error('The disk is full'))))
    daemon.provide('com.foo.stock', { price: () => 42 })
    const proxy = context().connect<Stock>(daemon.address, 'com.foo.stock')

    const warnings = await collectWarnings(async () => assert.equal(await proxy.price({}), 42))
    assert.deepEqual(
      warnings.map(({ code, message }) => [code, message]),
      [['CZMQ_REMOTE_LOG_FAILED', 'callLog could not write an entry: Error: The disk is full']],
    )
  })

  it('warns at most once a minute for each hook', async () => {
    const daemon = await start()
    for (const name of ['a', 'b']) daemon.use(callLog(() => Promise.reject(new Error(name))))
    daemon.provide('com.foo.stock', { price: () => 42 })
    const proxy = context().connect<Stock>(daemon.address, 'com.foo.stock')
    const countWarnings = async (): Promise<number> =>
      (await collectWarnings(() => Promise.all([proxy.price({}), proxy.price({})]))).length

    await ping(proxy)
    await withStoppedClock(async (advance) => {
      assert.equal(await countWarnings(), 2)
      advance(59_999)
      assert.equal(await countWarnings(), 0)
      advance(1)
      assert.equal(await countWarnings(), 2)
    })
  })
})

describe('callLog, when its function cannot write to a file', () => {
  const { daemon: start, context } = useFixtures()
  const folder = freshFolder()
  const path = (): string => join(folder(), 'logs', 'calls')
  const append = (entry: CallLogEntry): void => appendFileSync(path(), `${entry.method}\n`)

  async function serve(log: (entry: CallLogEntry) => unknown, price = () => 42): Promise<Remote<Stock>> {
    const daemon = await start()
    daemon.use(callLog(log))
    daemon.provide('com.foo.stock', { price })
    return context().connect<Stock>(daemon.address, 'com.foo.stock')
  }

  for (const [kind, log] of Object.entries({
    synchronous: append,
    async: async (entry: CallLogEntry) => append(entry),
  }))
    it(`only warns if the function is ${kind}, and logs again when the cause is fixed`, async () => {
      const proxy = await serve(log)
      const [warning] = await collectWarnings(async () => assert.equal(await proxy.price({}), 42))
      assert.equal(warning?.code, 'CZMQ_REMOTE_LOG_FAILED')

      mkdirSync(join(folder(), 'logs'))
      assert.equal(await proxy.price({}), 42)
      assert.equal(readFileSync(path(), 'utf8'), 'price\n')
    })

  it("keeps the method's error", async () => {
    const proxy = await serve(
      (entry) => append(entry),
      () => assert.fail('no price'),
    )
    await collectWarnings(() => assert.rejects(async () => proxy.price({}), /no price/))
  })
})
