import assert from 'node:assert/strict'
import { join } from 'node:path'
import { inspect } from 'node:util'
import { Certificate } from 'czmq'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { until } from '../../../../test/helpers/until.ts'
import type { Remote } from '../../src/client/remote-types.ts'
import {
  batch,
  ConfigurationError,
  type Context,
  Nameserver,
  type NameserverApi,
  type NameserverOptions,
} from '../../src/index.ts'
import { compareVersions } from '../../src/nameserver/record-versions.ts'
import { Registry } from '../../src/nameserver/registry.ts'
import { MemoryStore } from '../../src/nameserver/stores/memory.ts'
import { NAMESERVER } from '../../src/services/nameserver-api.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { startTypeScript } from '../helpers/programs.ts'
import { record } from '../helpers/records.ts'

const HEARTBEAT = { interval: 200, timeout: 60_000 }

/** Repeats a request until it succeeds with an acceptable result, and resolves to that result. */
async function repeatUntil<T>(
  request: () => PromiseLike<T>,
  isAcceptable: (result: T) => boolean,
): Promise<T> {
  let result: unknown
  const hasSucceeded = async (): Promise<boolean> => {
    result = await Promise.resolve(request()).catch((error: unknown) => error)
    return !(result instanceof Error) && isAcceptable(result as T)
  }
  await until(hasSucceeded, { description: String(isAcceptable) }).catch((cause: unknown) => {
    throw new Error(`The last result was ${inspect(result)}`, { cause })
  })
  return result as T
}

describe('record versions', () => {
  it('have the same total order on every nameserver', () => {
    const versions = [1, 2].flatMap((epoch) =>
      [0, 1].flatMap((count) => ['a', 'b'].map((origin) => ({ epoch, count, origin }))),
    )
    const sorted = [...versions].reverse().sort(compareVersions)
    assert.deepEqual(sorted, versions)
    for (const one of versions)
      for (const other of versions)
        assert.equal(
          Math.sign(compareVersions(one, other)),
          Math.sign(versions.indexOf(one) - versions.indexOf(other)),
        )
  })
})

describe('replication between nameservers', () => {
  const draft = (boot: string, more: object = {}) => {
    const { version: _, ...rest } = record('a', { boot, ...more })
    return rest
  }
  const make = (): Registry => new Registry(new MemoryStore())
  const tell = async (from: Registry, to: Registry): Promise<void> => {
    for (const each of from.entries()) await to.merge(each)
  }

  it('converges regardless of the order of updates', async () => {
    const [one, two, three] = [make(), make(), make()]
    await one.put('a', () => draft('first'))
    await tell(one, two)
    await one.put('a', () => draft('first', { metadata: ['renewed'] }))
    await two.put('a', () => draft('second'))
    await tell(two, three)
    await tell(one, three)
    await tell(one, two)
    await tell(two, one)
    await tell(one, three)
    for (const each of [one, two, three]) assert.equal(each.get('a')?.boot, 'second')
    assert.deepEqual(one.get('a')?.version, three.get('a')?.version)
  })

  it('propagates deletions, even to a nameserver that still holds the old registration', async () => {
    const [one, two, three] = [make(), make(), make()]
    await one.put('a', () => draft('first'))
    await tell(one, two)
    await tell(one, three)
    assert.equal(await one.delete('a', () => true), true)
    await tell(one, two)
    await tell(three, two)
    await tell(three, one)
    assert.equal(one.get('a') ?? two.get('a'), undefined)
    await tell(two, three)
    assert.equal(three.get('a'), undefined)
    await three.put('a', () => draft('again'))
    await tell(three, one)
    assert.equal(one.get('a')?.boot, 'again')
  })

  it('keeps the latest tags, even if renewals elsewhere have a later version', async () => {
    const [one, two] = [make(), make()]
    const tagged = (tag: string, taggedAt: number) =>
      draft('first', { metadata: [tag], tagged: true, taggedAt })
    await one.put('a', () => tagged('ready', 1))
    await tell(one, two)
    await one.put('a', () => tagged('draining', 2))
    for (const _ of [1, 2]) await two.put('a', () => tagged('ready', 1))
    await tell(two, one)
    await tell(one, two)
    for (const each of [one, two]) assert.deepEqual(each.get('a')?.metadata, ['draining'])
  })

  it('does not carry tags over to a name that was removed and registered again', async () => {
    const [one, two] = [make(), make()]
    await one.put('a', () => draft('first', { metadata: ['draining'], tagged: true }))
    await tell(one, two)
    await one.delete('a', () => true)
    await one.put('a', () => draft('first'))
    await tell(one, two)
    assert.deepEqual(two.get('a')?.metadata, [])
  })

  it('sends the remaining lease time, not the expiry time, because clocks differ', async () => {
    const [one, two] = [make(), make()]
    await one.put('a', () => draft('first'))
    const [entry] = one.entries()
    assert(entry && 'record' in entry)
    await two.merge({ ...entry, record: { ...entry.record, expires: Date.now() - 3_600_000 }, left: 10_000 })
    const expires = two.get('a')?.expires ?? 0
    assert(Math.abs(expires - Date.now() - 10_000) < 9000, String(expires))
    assert.equal(await two.merge({ ...entry, left: 0 }), false)
  })
})

describe('a closing nameserver', () => {
  const { context, also } = useFixtures()

  it('does not wait for its watchers or peers', async () => {
    const grace = 1_000_000
    const names = await Nameserver.start({ address: 'tcp://127.0.0.1:*', grace })
    const peer = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', peers: [names.address] }))
    await until(() => peer.peers.heard === 1)
    const com = context({ nameserver: names.address })
    await com.nameserver().register('tcp://127.0.0.1:1', ['com.foo.x'], '/x')
    const changes = await com.nameserver().watch()
    assert.equal((await changes.next()).value.record.service, '/x')
    const next = changes.next()
    await names.close()
    assert.equal((await next).done, true)
  })
})

describe('peered nameservers', () => {
  const { daemon, context, also } = useFixtures()
  const folder = freshFolder()
  const at = (name: string): string => `ipc://${folder()}/${name}`
  const start = async (name: string, others: string[], options: Partial<NameserverOptions> = {}) =>
    also(
      await Nameserver.start({
        address: at(name),
        peers: others.map(at),
        grace: 100,
        heartbeat: HEARTBEAT,
        ...options,
      }),
    )
  const ask = (com: Context, name: string): Remote<NameserverApi> =>
    com.connect<NameserverApi>(at(name), NAMESERVER)
  const names = async (com: Context, name: string): Promise<string[]> =>
    (await ask(com, name).list()).map((each) => each.service).sort()

  it('replicate registrations, renewals, tags and removals', async () => {
    await Promise.all([start('a', ['b', 'c']), start('b', ['a', 'c']), start('c', ['a', 'b'])])
    const com = context()
    const register = (lease: number) =>
      ask(com, 'a').register('tcp://127.0.0.1:1', ['com.foo.x'], '/x', { boot: '1', lease })
    await register(30_000)
    for (const each of ['a', 'b', 'c'])
      await repeatUntil(
        () => names(com, each),
        (list) => list.join() === '/x',
      )
    await ask(com, 'b').set_metadata('/x', ['tagged'])
    await repeatUntil(
      () => ask(com, 'c').lookup('/x'),
      ([one]) => one?.metadata.join() === 'tagged',
    )
    await repeatUntil(
      () => ask(com, 'a').lookup('/x'),
      ([one]) => one?.metadata.join() === 'tagged',
    )
    await register(50_000)
    const [kept] = await repeatUntil(
      () => ask(com, 'c').lookup('/x'),
      ([one]) => one?.lease === 50_000,
    )
    assert.deepEqual(kept?.metadata, ['tagged'])
    assert.equal(await ask(com, 'c').unregister('/x'), true)
    for (const each of ['a', 'b', 'c'])
      await repeatUntil(
        () => names(com, each),
        (list) => list.length === 0,
      )
    await repeatUntil(
      () => ask(com, 'a').stat(),
      ({ heard }) => heard === 2,
    )
  })

  it('reject a name that is already registered at a peer', async () => {
    const [one] = [await start('a', ['b']), await start('b', ['a'])]
    await until(() => one.peers.heard === 1)
    const com = context()
    await ask(com, 'a').register(at('a'), ['com.foo.x'], '/x', { boot: '1' })
    await repeatUntil(
      () => names(com, 'b'),
      (list) => list.length === 1,
    )
    await assert.rejects(
      async () => ask(com, 'b').register('tcp://127.0.0.1:2', ['com.foo.x'], '/x', { safe: true }),
      { name: 'NameTaken' },
    )
  })

  it('converge after a partition, and the latest registration wins', async () => {
    const com = context()
    const left = await start('a', ['b'])
    await ask(com, 'a').register('tcp://127.0.0.1:1', ['com.foo.x'], '/x', { boot: 'left' })
    await ask(com, 'a').register('tcp://127.0.0.1:1', ['com.foo.x'], '/only-left')
    const taken = Date.now()
    await until(() => Date.now() > taken)
    const stranger = new Registry(new MemoryStore())
    await stranger.put('/x', () => {
      const { version: _, ...rest } = record('/x', { boot: 'right' })
      return rest
    })
    const store = new MemoryStore()
    for (const entry of stranger.entries()) if ('record' in entry) await store.put(entry.record)
    await store.put(record('/only-right'))
    const right = await start('b', ['a'], { store })
    await until(() => left.peers.heard === 1 && right.peers.heard === 1)
    for (const each of ['a', 'b']) {
      await repeatUntil(
        () => names(com, each),
        (list) => list.join() === '/only-left,/only-right,/x',
      )
      await repeatUntil(
        () => ask(com, each).lookup('/x'),
        ([one]) => one?.boot === 'right',
      )
    }
  })

  it("load their peers' records at startup, before replying to any request", async () => {
    const com = context()
    await start('a', [])
    await batch(ask(com, 'a'), (a) =>
      Array.from({ length: 1200 }, (_, each) => a.register('tcp://127.0.0.1:1', ['com.foo.x'], `/x/${each}`)),
    )
    await start('b', ['a'])
    assert.equal((await names(com, 'b')).length, 1200)
  })

  it('replicate with CURVE only to and from peers whose keys are configured', async () => {
    const [one, two, mallory] = [Certificate.generate(), Certificate.generate(), Certificate.generate()]
    const curve = (name: string, key: string): string => `${at(name)}#${key}`
    await assert.rejects(start('x', ['y'], { certificate: one }), ConfigurationError)
    await start('a', [], { certificate: one, peers: [curve('b', two.publicKey)] })
    const b = await start('b', [], { certificate: two, peers: [curve('a', one.publicKey)] })
    await until(() => b.peers.heard === 1)
    const com = context({ certificate: mallory })
    const nameserver = com.connect<NameserverApi>(curve('a', one.publicKey), NAMESERVER)
    await nameserver.register('tcp://127.0.0.1:1', ['com.foo.x'], '/x')
    const own = context({ certificate: two })
    const other = own.connect<NameserverApi>(curve('b', two.publicKey), NAMESERVER)
    await repeatUntil(
      () => other.lookup('/x'),
      ([record]) => record?.key === mallory.publicKey,
    )
    const spy = await start('m', [], { certificate: mallory, peers: [curve('a', one.publicKey)] })
    const far = com.connect<NameserverApi>(curve('m', mallory.publicKey), NAMESERVER)
    assert.deepEqual(await far.list(), [])
    assert.equal(spy.peers.heard, 0)
    await assert.rejects(
      async () => {
        for await (const _ of com
          .connect<{ read(): AsyncIterable<unknown> }>(
            curve('a', one.publicKey),
            'org.czmq.nameserver.replication',
          )
          .read());
      },
      { name: 'AccessDenied' },
    )
  })

  it("let a client's watch() fail over from one to another without duplicate events", async () => {
    const one = await start('a', ['b'])
    const two = await start('b', ['a'])
    await until(() => one.peers.heard === 1 && two.peers.heard === 1)
    const com = context({ nameserver: [at('a'), at('b')], heartbeat: HEARTBEAT, linger: 300 })
    const seen: string[] = []
    const stop = new AbortController()
    const watching = (async () => {
      for await (const { type, record: each } of com.watch({ prefix: '/com' }, { signal: stop.signal }))
        seen.push(`${type} ${each.service}`)
    })()
    const register = (name: string, service: string) =>
      ask(com, name).register('tcp://127.0.0.1:1', ['com.foo.x'], service)
    await register('a', '/com/1')
    await register('a', '/com/2')
    await until(() => seen.length === 2)
    await repeatUntil(
      () => names(com, 'b'),
      (list) => list.length === 2,
    )
    await one.close()
    await register('b', '/com/3')
    await ask(com, 'b').unregister('/com/1')
    await until(() => seen.length === 4)
    stop.abort()
    await watching
    assert.deepEqual(seen.slice(0, 2), ['registered /com/1', 'registered /com/2'])
    assert.deepEqual(new Set(seen.slice(2)), new Set(['registered /com/3', 'gone /com/1']))
  })

  it('survive kill −9, a restart and a total outage, in separate processes', async () => {
    const program = (name: string, others: string) => {
      const made = startTypeScript(join(import.meta.dirname, '../helpers/nameserver.ts'), [
        at(name),
        at(others),
      ])
      return also(made)
    }
    let [one, two] = [program('a', 'b'), program('b', 'a')]
    await Promise.all([one.readLine(), two.readLine()])
    const nameserver = [at('a'), at('b')]
    const service = await daemon({ address: at('s'), service: '/com/foo', nameserver, lease: 15_000 })
    service.provide('com.foo.echo', { echo: (text: string) => text })
    await service.registered
    const com = context({ nameserver, cache: 0, heartbeat: HEARTBEAT })
    const echo = await com.locate<{ echo(text: string): string }>('com.foo.echo')
    assert.equal(await echo.echo('first'), 'first')
    await ask(com, 'a').register(at('t'), ['com.foo.other'], '/com/foo/other', { lease: 60_000 })
    await repeatUntil(
      () => names(com, 'b'),
      (list) => list.length === 2,
    )
    // With this `linger`, the test hangs if the watch waits for its old session instead of switching to the
    // other nameserver
    const watcher = context({ nameserver, linger: 3_600_000 })
    const changes = watcher.watch({ interface: 'com.foo.other' })
    assert.equal((await changes.next()).value?.type, 'registered')
    await one.close()
    assert.equal((await com.lookup('com.foo.other')).length, 1, 'the other one knows the lease')
    await ask(com, 'b').set_metadata('/com/foo/other', ['draining'])
    assert.equal((await changes.next()).value?.type, 'changed', 'the watch continues with the other one')
    await watcher.close()
    one = program('a', 'b')
    await one.readLine()
    assert.deepEqual(await names(com, 'a'), ['/com/foo', '/com/foo/other'], 'it has caught up')
    await Promise.all([one.close(), two.close()])
    assert.equal(await echo.echo('still'), 'still')
    ;[one, two] = [program('a', 'b'), program('b', 'a')]
    await Promise.all([one.readLine(), two.readLine()])
    for (const each of ['a', 'b'])
      await repeatUntil(
        () => names(com, each),
        (list) => list.join() === '/com/foo',
      )
    assert.equal(await echo.echo('last'), 'last')
  }).timeout(180_000)
})
