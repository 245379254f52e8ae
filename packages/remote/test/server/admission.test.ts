import assert from 'node:assert/strict'
import { Dealer, Router } from 'czmq'
import { Forwarder } from '../../../../test/helpers/forwarder.ts'
import { until } from '../../../../test/helpers/until.ts'
import {
  AccessDenied,
  type Context,
  call,
  current,
  type Daemon,
  RemoteError,
  ServiceNotAvailable,
} from '../../src/index.ts'
import { withStoppedClock } from '../helpers/clock.ts'
import { useFixtures } from '../helpers/fixtures.ts'

interface Room {
  who(): string
  tell(on: (text: string) => string): Promise<string>
  count(): number
}

describe('a handshake', () => {
  const { daemon: start, context, also } = useFixtures()
  let calls = 0

  const room = async (handshake: (data: unknown) => unknown): Promise<Daemon> => {
    calls = 0
    const daemon = await start({ handshake })
    daemon.provide('com.foo.room', {
      who: () => String(current().session.get('name')),
      tell: (on: (text: string) => Promise<string>) => on('told'),
      count: () => ++calls,
    })
    return daemon
  }
  const connect = (daemon: Daemon, com: Context): ReturnType<typeof com.connect<Room>> =>
    com.connect<Room>(daemon.address, 'com.foo.room')

  it('exchanges data in both directions, once per session', async () => {
    const heard: unknown[] = []
    const daemon = await room(async (data) => {
      heard.push(data)
      const { name } = data as { name: string }
      current().session.set('name', name)
      current().track({ close: () => heard.push(`${name} has left`) })
      return { since: new Date(0), bytes: new Uint8Array([1, 2]) }
    })
    const data = ({ endpoint }: { endpoint: string }): object => ({ name: 'ada', endpoint })
    const check = (answer: unknown): void => void heard.push(answer)
    const com = context({ handshake: { data, check } })
    assert.equal(await connect(daemon, com).tell((text) => text.toUpperCase()), 'TOLD')
    assert.equal(await connect(daemon, com).who(), 'ada')
    await com.close()
    await until(() => heard.length === 3)
    const expected = [
      { name: 'ada', endpoint: daemon.address },
      { since: new Date(0), bytes: new Uint8Array([1, 2]) },
      'ada has left',
    ]
    assert.deepEqual(heard, expected)
  })

  it('lets the service reject a client with a reason', async () => {
    const daemon = await room((data) => {
      if (data !== 'please') throw new RemoteError('say please', { code: 1400, data: { said: data } })
    })
    let says: string | undefined
    const com = context({ handshake: { data: () => says } })
    const said = { code: 1400, message: 'say please', data: { said: undefined } }
    await assert.rejects(async () => connect(daemon, com).count(), said)
    // A client without a handshake sends its calls immediately
    await assert.rejects(async () => connect(daemon, context()).count(), said)
    assert.deepEqual([calls, daemon.statistics.sessions], [0, 0])
    says = 'please'
    assert.equal(await connect(daemon, com).count(), 1)
    const old = com.connect<Room>(daemon.address, 'com.foo.room', { version: '1.0' })
    await assert.rejects(async () => old.count(), { code: 5, message: /requires a handshake/ })
  })

  it('makes a call over inproc reject if handshake.data() throws, and leaves no timer running', async () => {
    const daemon = await start({ address: 'inproc://admission' })
    const data = (): never => {
      throw new Error('no credentials')
    }
    const timers = (): number => process.getActiveResourcesInfo().filter((each) => each === 'Timeout').length
    const proxy = connect(daemon, context({ handshake: { data } }))
    const before = timers()
    const result = proxy.count()
    const added = timers() - before
    await assert.rejects(async () => result, { message: 'no credentials' })
    assert.equal(added, 0)
  })

  it('holds back calls until the handshake completes, then runs them in order', async () => {
    const { promise, resolve } = Promise.withResolvers<void>()
    const daemon = await room(() => promise)
    const proxy = connect(daemon, context())
    const counts = [proxy.count(), proxy.count(), proxy.count()]
    await connect(await start(), context())
      .who()
      .catch(() => undefined)
    assert.equal(calls, 0)
    resolve()
    assert.deepEqual(await Promise.all(counts), [1, 2, 3])
  })

  it('is not repeated after a reconnection', async () => {
    const said: unknown[] = []
    const daemon = await room((data) => void said.push(data))
    const forwarder = also(new Forwarder(daemon.address))
    const com = context({ handshake: { data: 1 }, patience: 15_000, timeout: 20_000 })
    const proxy = com.connect<Room>(await forwarder.start(), 'com.foo.room')
    assert.equal(await proxy.count(), 1)
    forwarder.cut()
    forwarder.restore()
    assert.equal(await proxy.count(), 2)
    assert.deepEqual(said, [1])
  })

  it('lets a client reject the service before any call is sent', async () => {
    const daemon = await room(() => 'version 1')
    const check = (answer: unknown): void => {
      if (answer !== 'version 2') throw new AccessDenied(`${answer} is too old`)
    }
    const com = context({ handshake: { check } })
    await assert.rejects(async () => connect(daemon, com).count(), { message: 'version 1 is too old' })
    const stuck = context({ handshake: { data: { inside: () => 1 } } })
    await assert.rejects(async () => connect(daemon, stuck).count(), TypeError)
    assert.equal(calls, 0)
  })

  it('refuses further calls once maxInFlight calls are waiting for the handshake to complete', async () => {
    const { promise, resolve } = Promise.withResolvers<void>()
    const daemon = await start({ handshake: () => promise, maxInFlight: 10 })
    const stranger = also(new Dealer({ linger: 0 }))
    stranger.connect(daemon.address)
    await stranger.send(['', 'HELLO', '{"version":"2.0"}'])
    for (let id = 1; id <= 11; id++)
      await stranger.send(['', 'CALL', `{"id":${id},"interface":"a.b","method":"m","args":[]}`])
    const [, command, json = ''] = (await stranger.receive({ timeout: 30_000 })).map(String)
    assert.equal(command, 'FAIL')
    const error = 'More than 10 messages wait for the handshake'
    assert.deepEqual(JSON.parse(json), { id: 11, code: 9, error })
    resolve()
  })

  it('cannot be bypassed: the client sends no call to a service that falsely claims to resume a session', async () => {
    const router = also(new Router({ linger: 0 }))
    const address = await router.bind('tcp://127.0.0.1:*')
    const seen: string[] = []
    const serving = (async () => {
      for await (const [id = '', , command] of router) {
        seen.push(String(command))
        router.trySend([id, '', 'OK', '{"code":0,"session_id":"x","boot":"y","resumed":true}'])
      }
    })()
    const check = (): void => {
      throw new AccessDenied('not you')
    }
    const com = context({ handshake: { check } })
    const proxy = com.connect<Room>(address, 'com.foo.room')
    let refused: Promise<void> | undefined
    await withStoppedClock(async () => {
      refused = assert.rejects(async () => call(proxy, { timeout: 500 }).count(), ServiceNotAvailable)
      await until(() => seen.length > 0)
    })
    await refused
    await com.close()
    router.close()
    await serving
    assert.deepEqual(new Set(seen), new Set(['HELLO']))
  })
})
