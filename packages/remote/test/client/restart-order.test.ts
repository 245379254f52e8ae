import assert from 'node:assert/strict'
import { setImmediate } from 'node:timers/promises'
import { Forwarder, mapChunks } from '../../../../test/helpers/forwarder.ts'
import { Random, SEED } from '../../../../test/helpers/random.ts'
import { chooseRounds } from '../../../../test/helpers/rounds.ts'
import { until } from '../../../../test/helpers/until.ts'
import { batch, call, type Daemon, expose, Nameserver, oneway, ping, type Remote } from '../../src/index.ts'
import { freeAddress } from '../helpers/address.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { recordDeliveryWarnings } from '../helpers/warnings.ts'

const NAME = 'com.foo.settings'

describe('the calls of one proxy during a graceful restart', function () {
  this.timeout(240_000)
  const { also, context, daemon } = useFixtures()
  const warnings = recordDeliveryWarnings()
  let begun: number[]
  beforeEach(() => {
    begun = []
  })

  const service = {
    set: (value: number) => void begun.push(value),
    open(value: number) {
      begun.push(value)
      return expose({ read: () => value })
    },
  }
  type Settings = Remote<typeof service>

  async function start(address: string, nameserver?: string): Promise<Daemon> {
    const started = await daemon({
      address,
      grace: 60_000,
      ...(nameserver && { nameserver, service: '/settings' }),
    })
    started.provide(NAME, service)
    await started.registered
    return started
  }

  const KINDS: Record<string, (proxy: Settings, value: number) => unknown> = {
    'a call': (proxy, value) => proxy.set(value),
    'a one-way call': (proxy, value) => oneway(proxy).set(value),
    'a call with options': (proxy, value) => call(proxy, { timeout: 80_000 }).set(value),
    'a chain': (proxy, value) => proxy.open(value).read(),
    'a batch': (proxy, value) => batch(proxy, (calls) => [calls.set(value)]),
  }

  /** Connects through a line on which the messages to the first daemon can be held back. */
  async function connectSlowly(first: Daemon) {
    const line = also(new Forwarder(first.address))
    const released = Promise.withResolvers<void>()
    const state = { isHeld: false, received: '' }
    line.through = (direction) => {
      const isFirst = line.connections === 1
      return mapChunks(async (chunk) => {
        if (direction === 'toClient') state.received += chunk
        else if (isFirst && state.isHeld) await released.promise
        return chunk
      })
    }
    const proxy = context().connect<typeof service>(await line.start(), NAME)
    await ping(proxy)
    state.isHeld = true
    return { line, proxy, state, release: released.resolve }
  }

  for (const [name, make] of Object.entries(KINDS))
    it(`keep their order if ${name} is in transit, and the successor is ready`, async () => {
      const first = await start(await freeAddress())
      const successor = await start(await freeAddress())
      const { line, proxy, state, release } = await connectSlowly(first)
      line.backends = [successor.address]

      const calls = [make(proxy, 0), make(proxy, 1), oneway(proxy).set(2)]
      const closing = first.close()
      await until(() => state.received.includes('draining'))
      // This connects to the successor, once the client has read the notice
      await until(() => {
        ping(proxy).catch(() => undefined)
        return successor.statistics.sessions > 0
      })
      calls.push(proxy.set(3), oneway(proxy).set(4))
      await ping(proxy)
      release()

      await Promise.all([...calls, closing, proxy.set(5)])
      assert.deepEqual(begun, [0, 1, 2, 3, 4, 5])
    })

  it('keep their order if a plain one-way call follows one that is still unconfirmed', async () => {
    const first = await start(await freeAddress())
    const line = also(new Forwarder(first.address))
    const released = Promise.withResolvers<void>()
    const followed = Promise.withResolvers<void>()
    let sent = ''
    line.through = (direction) =>
      mapChunks(async (chunk) => {
        if (direction === 'toClient') {
          if (begun.length > 0) await followed.promise
          return chunk
        }
        sent += chunk
        if (chunk.includes('BATCH')) await released.promise
        return chunk
      })
    const proxy = context({ timeout: 80_000 }).connect<typeof service>(await line.start(), NAME)
    await ping(proxy)

    const accepted = proxy.set(0)
    await until(() => begun.length > 0)
    oneway(proxy).set(1)
    followed.resolve()
    await accepted
    oneway(proxy).set(2)
    const closing = first.close()
    released.resolve()

    await closing
    assert.deepEqual(begun, [0, 1, 2])
    // A batch costs several times as much, so a stream of one-way calls must not keep using them
    assert.deepEqual(sent.match(/BATCH|CAST/g), ['BATCH', 'CAST'])
  })

  it('can time out or be cancelled while they wait for their turn', async () => {
    const first = await start(await freeAddress())
    const successor = await start(await freeAddress())
    const { line, proxy, release } = await connectSlowly(first)
    line.backends = [successor.address]
    const inTransit = proxy.set(0)
    const closing = first.close()
    await until(() => {
      ping(proxy).catch(() => undefined)
      return successor.statistics.sessions > 0
    })

    const controller = new AbortController()
    const cancelled = assert.rejects(call(proxy, { signal: controller.signal }).set(-1), {
      name: 'Cancelled',
    })
    const late = assert.rejects(call(proxy, { timeout: 1 }).set(-2), { name: 'ServiceNotAvailable' })
    const last = proxy.set(1)
    controller.abort()
    await Promise.all([cancelled, late])
    release()
    await Promise.all([inTransit, last, closing])
    assert.deepEqual(begun, [0, 1])
  })

  for (const [name, make] of Object.entries(KINDS))
    it(`keep their order if ${name} waits at the old address, and the successor has another`, async () => {
      const nameserver = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' })).address
      const address = await freeAddress()
      const first = await start(address, nameserver)
      const com = context({ nameserver, connectTimeout: 80_000, timeout: 80_000 })
      const proxy = await com.locate<typeof service>(NAME)
      await first.close()
      const calls = [make(proxy, 0), proxy.set(1)]
      await assert.rejects(call(proxy, { timeout: 200 }).set(-1), { name: 'ServiceNotAvailable' })

      await start('tcp://127.0.0.1:*', nameserver)
      await Promise.all([...calls, proxy.set(2)])
      assert.deepEqual(begun, [0, 1, 2])
    })

  const WAYS = [
    { way: 'connect', port: 'the same port' },
    { way: 'locate', port: 'the same port' },
    { way: 'locate', port: 'a new port' },
  ]
  for (const { way, port } of WAYS)
    it(`keep their order through many restarts under a stream of calls, with ${way} and ${port}`, async () => {
      const random = new Random(SEED)
      const nameserver =
        way === 'locate' ? also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' })).address : undefined
      const address = port === 'a new port' ? 'tcp://127.0.0.1:*' : await freeAddress()
      let current = await start(address, nameserver)
      const proxy = nameserver
        ? await context({ nameserver }).locate<typeof service>(NAME)
        : context().connect<typeof service>(address, NAME)

      // A chain's object is lost if its daemon closes between the chain's steps
      const kinds = Object.values(KINDS).filter((each) => each !== KINDS['a chain'])
      const calls: unknown[] = []
      let isStreaming = true
      const stream = async (): Promise<void> => {
        for (; isStreaming; await setImmediate())
          while (calls.length - begun.length < 200 && random.chance(80))
            calls.push(kinds[random.below(kinds.length)]?.(proxy, calls.length))
      }
      const streaming = stream()
      try {
        for (let count = 0; count < chooseRounds(3, 100); count++) {
          const target = calls.length + 20
          await until(() => begun.length >= target)
          await current.close()
          current = await start(address, nameserver)
        }
      } finally {
        isStreaming = false
      }

      await streaming
      await Promise.all([...calls, proxy.set(calls.length)])
      const position = begun.findIndex((value, index) => value !== index)
      assert.equal(position, -1, `the order is ${begun.slice(position, position + 20)}`)
      assert.deepEqual([begun.length, warnings], [calls.length + 1, []])
    })
})
