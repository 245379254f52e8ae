import assert from 'node:assert/strict'
import { AsyncLocalStorage } from 'node:async_hooks'
import { Busy, batch, type Context, expose, oneway } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { TRANSPORTS } from '../helpers/transports.ts'

const store = new AsyncLocalStorage<string>()
const read = (): string => store.getStore() ?? 'none'
const TENANTS = ['ada', 'bob', 'eve']
type Ask = () => string | Promise<string>

async function collectItems<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const found: Item[] = []
  for await (const each of items) found.push(each)
  return found
}

for (const { name, options } of TRANSPORTS)
  describe(`the AsyncLocalStorage store (${name})`, () => {
    const { context, daemon } = useFixtures()
    after(() => store.disable())

    async function serve<T extends object>(target: T, com: Context = context(options)) {
      const service = await daemon(options)
      service.provide('test.stores', target)
      return { service, proxy: com.connect<T>(service.address, 'test.stores') }
    }

    it('in a callback is the store of the caller that passed the callback, even with concurrent calls', async () => {
      const gate = Promise.withResolvers<void>()
      let waiting = 0
      const { proxy } = await serve({
        async ask(callback: Ask) {
          if (++waiting === TENANTS.length) gate.resolve()
          await gate.promise
          return callback()
        },
      })
      assert.deepEqual(
        await Promise.all(TENANTS.map((each) => store.run(each, () => proxy.ask(read)))),
        TENANTS,
      )
    })

    it('in a listener is the store of the caller that subscribed, not of the caller that emitted', async () => {
      const listeners: { hear: Ask }[] = []
      const { proxy } = await serve({
        on: (listener: { hear: Ask }) => void listeners.push(listener),
        emit: () => Promise.all(listeners.map(async (each) => each.hear())),
      })
      for (const each of TENANTS) await store.run(each, () => proxy.on(expose({ hear: read })))
      assert.deepEqual(await store.run('emitter', () => proxy.emit()), TENANTS)
    })

    it('is preserved in the callback of a retried call and of a one-way call', async () => {
      const heard = Promise.withResolvers<string>()
      let attempts = 0
      const { proxy } = await serve({
        ask(callback: Ask) {
          if (attempts++ === 0) throw new Busy('Later', { retry: 1 })
          return callback()
        },
        tell: async (callback: Ask) => heard.resolve(await callback()),
      })
      assert.equal(await store.run('ada', () => proxy.ask(read)), 'ada')
      store.run('bob', () => oneway(proxy).tell(() => read()))
      assert.equal(await heard.promise, 'bob')
    })

    it("inside a generator argument is the caller's store", async () => {
      const { proxy } = await serve({
        distinct: async (items: AsyncIterable<string>) => [...new Set(await collectItems(items))],
      })
      async function* items(): AsyncGenerator<string> {
        for (let count = 0; count < 600; count++) yield read()
      }
      for (const each of TENANTS)
        assert.deepEqual(await store.run(each, () => proxy.distinct(items())), [each])
    })

    it("set by a hook stays active in a stream, in the stream's finally block and in a returned function", async () => {
      const closed = Promise.withResolvers<string>()
      const { service, proxy } = await serve({
        *rows() {
          try {
            for (;;) yield read()
          } finally {
            closed.resolve(read())
          }
        },
        later: async () => ({ ask: () => read() }),
      })
      service.use((call, next) => (call.interface === null ? next() : store.run(call.method, next)))
      let count = 0
      for await (const each of proxy.rows()) {
        assert.equal(each, 'rows')
        if (++count === 600) break
      }
      assert.equal(await closed.promise, 'rows')
      assert.equal(await (await proxy.later()).ask(), 'later')
    })

    it('in each stream of a batch is the store of the call that opened the stream', async () => {
      function* rows(): Generator<string> {
        yield read()
      }
      const { service, proxy } = await serve({ one: rows, two: rows })
      service.use((call, next) => store.run(call.method, next))
      const streams = await batch(proxy, (each) => [each.one(), each.two()])
      assert.deepEqual(await Promise.all(streams.map(collectItems)), [['one'], ['two']])
    })

    it("that was active at Daemon.start() is not visible to the daemon's methods", async () => {
      const { proxy } = await store.run('ada', () => serve({ read }))
      assert.equal(await store.run('bob', () => proxy.read()), 'none')
    })
  })
