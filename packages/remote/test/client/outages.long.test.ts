import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mock } from 'node:test'
import { Forwarder } from '../../../../test/helpers/forwarder.ts'
import { portOf } from '../../../../test/helpers/port.ts'
import { until } from '../../../../test/helpers/until.ts'
import {
  Cancelled,
  ConnectionLost,
  type ContextOptions,
  call,
  current,
  Nameserver,
  ping,
  SessionExpired,
} from '../../src/index.ts'
import { freeAddress } from '../helpers/address.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { TRANSPORTS } from '../helpers/transports.ts'

for (const { name: transport, options: sockets } of TRANSPORTS)
  describe(`a sent call during an outage, over ${transport}`, () => {
    const { also, context, daemon: start } = useFixtures()

    async function connect(options: ContextOptions = {}) {
      const listeners = new Set<(event: string) => unknown>()
      const signals: AbortSignal[] = []
      const gate = Promise.withResolvers<string>()
      const service = {
        work(): Promise<string> {
          signals.push(current().signal)
          return gate.promise
        },
        async subscribe(listener: (event: string) => unknown): Promise<void> {
          listeners.add(listener)
          signals.push(current().signal)
          await once(current().ending, 'abort')
          listeners.delete(listener)
        },
        listAborted: (): boolean[] => signals.map((each) => each.aborted),
      }
      const daemon = await start({ ...sockets, grace: 0, linger: 600_000 })
      for (const name of ['com.foo.it', 'org.czmq.it']) daemon.provide(name, service)
      const line = also(new Forwarder(daemon.address))
      const address = await line.start(portOf(await freeAddress()))
      const com = context({ ...sockets, ...options })
      const proxy = com.connect<typeof service>(address, 'com.foo.it')
      const builtIn = com.connect<typeof service>(address, 'org.czmq.it')
      return { builtIn, gate, line, listeners, proxy, signals }
    }

    it('waits for its result, while a built-in call fails and runs on', async () => {
      const { builtIn, gate, line, proxy, signals } = await connect()
      const [job, command] = [proxy.work(), assert.rejects(builtIn.work(), ConnectionLost)]
      await until(() => signals.length === 2)
      line.cut()
      await command
      line.restore()
      await ping(proxy)
      assert.ok(signals.every((each) => !each.aborted))
      gate.resolve('done')
      assert.equal(await job, 'done')
    })

    it('waits for as long as a long linger', async () => {
      const { builtIn, gate, line, proxy, signals } = await connect({
        linger: 600_000,
        connectTimeout: 600_000,
      })
      const [job, command] = [proxy.work(), assert.rejects(builtIn.work(), ConnectionLost)]
      await until(() => signals.length === 2)

      // During the outage, limits of about half a minute pass at once
      const schedule = setTimeout
      const timers = mock.method(globalThis, 'setTimeout', (run: () => void, delay: number) =>
        schedule(run, delay > 20_000 && delay < 40_000 ? 0 : delay),
      )
      line.cut()
      await command.finally(() => timers.mock.restore())
      line.restore()
      gate.resolve('done')
      assert.equal(await job, 'done')
    })

    it('fails after a second if nothing listens', async () => {
      const { line, proxy, signals } = await connect({ linger: 600_000 })
      const failure = assert.rejects(proxy.work(), ConnectionLost)
      await until(() => signals.length === 1)
      line.close()
      await failure
    })

    it('is cancelled after a patience that is set, and its listener can be registered again', async () => {
      const { line, listeners, proxy, signals } = await connect({ patience: 0 })
      const heard: string[] = []
      const listener = (event: string): number => heard.push(event)
      const failure = assert.rejects(proxy.subscribe(listener), ConnectionLost)
      await until(() => signals.length === 1)
      line.cut()
      await failure
      proxy.subscribe(listener).catch(() => undefined)
      line.restore()
      await until(() => signals.length === 2 && signals[0]?.aborted === true)
      await Promise.all([...listeners].map((each) => each('order 7')))
      assert.deepEqual(heard, ['order 7'])
    })

    it('is cancelled before the calls that were made after it had failed', async () => {
      const { line, proxy, signals } = await connect({ patience: 0 })
      const failure = assert.rejects(proxy.work(), ConnectionLost)
      await until(() => signals.length === 1)
      line.cut()
      await failure
      const aborted = proxy.listAborted()
      line.restore()
      assert.deepEqual(await aborted, [true])
    })

    it('is cancelled between the calls that were made before and after its abort', async () => {
      const { line, proxy, signals } = await connect()
      const [first, second] = [new AbortController(), new AbortController()]
      const failures = [first, second].map(({ signal }) =>
        assert.rejects(call(proxy, { signal }).work(), Cancelled),
      )
      await until(() => signals.length === 2)
      line.cut()
      const lists = [proxy.listAborted()]
      for (const each of [first, second]) {
        each.abort()
        lists.push(proxy.listAborted())
      }
      await Promise.all(failures)
      line.restore()
      assert.deepEqual(await Promise.all(lists), [
        [false, false],
        [true, false],
        [true, true],
      ])
    })
  })

describe('a proxy whose session is at a crashed service', () => {
  const { also, context, daemon: start } = useFixtures()

  it('moves without waiting for the lease, and fails a waiting call', async () => {
    const { address: nameserver } = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
    const begun = Promise.withResolvers<void>()
    const shop = {
      choose(): void {
        current().session.set('currency', 'EUR')
      },
      read: (): unknown => current().session.get('currency') ?? 'USD',
      wait: (): Promise<void> => new Promise(() => begun.resolve()),
    }
    const provide = { sessions: true, methods: { wait: { idempotent: true } } }
    const line = also(new Forwarder())
    const advertise = await line.start(portOf(await freeAddress()))
    const first = await start({ nameserver, advertise, lease: 600_000, grace: 0 })
    line.backends = [first.address]
    first.provide('com.foo.shop', shop, provide)
    await first.registered

    const proxy = await context({ nameserver, linger: 600_000 }).locate<typeof shop>('com.foo.shop')
    await proxy.choose()
    const second = await start({ nameserver })
    second.provide('com.foo.shop', shop, provide)
    const failure = assert.rejects(proxy.wait(), SessionExpired)
    await Promise.all([second.registered, begun.promise])
    line.close()
    await failure
    assert.equal(await proxy.read(), 'USD')
  })
})
