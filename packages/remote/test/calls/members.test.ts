import assert from 'node:assert/strict'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { collectGarbage } from '../../../../test/helpers/gc.ts'
import { until } from '../../../../test/helpers/until.ts'
import { getBinding } from '../../src/client/proxy.ts'
import { AccessDenied, assign, call, expose, Nameserver, ping, type Remote } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { startTypeScript } from '../helpers/programs.ts'
import { useServe } from '../helpers/serve.ts'

const me = { name: 'Ada', length: 170, displayName: 'A. L.', restore: false }
const bank = expose({ me, total: () => 1 }, { me: {} })
type Bank = Remote<typeof bank>

async function checkAttribute(proxy: Bank): Promise<void> {
  for (const [name, value] of Object.entries(me)) assert.equal(await Reflect.get(proxy.me, name), value)
}

async function checkMembers(proxy: Bank): Promise<void> {
  await checkAttribute(proxy)
  assert.deepEqual([typeof proxy.total.name, proxy.total.length], ['string', 0])
  assert.equal(Reflect.get(proxy.total, 'cancel'), undefined)
}

describe('a proxy tells attributes from methods', () => {
  const fixtures = useFixtures()
  const serve = useServe(fixtures)
  const { daemon: start, context, also } = fixtures

  it('of an interface, even if the interface is provided after the client has connected', async () => {
    const { proxy, com, daemon } = await serve(bank)
    await checkMembers(call(proxy, { retries: 0 }))
    daemon.provide('com.foo.late', bank)
    await ping(proxy)
    await checkMembers(com.connect<typeof bank>(daemon.address, 'com.foo.late'))
  })

  it('of a located interface', async () => {
    const { address: nameserver } = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
    const daemon = await start({ nameserver })
    daemon.provide('com.foo.bank', bank)
    await daemon.registered
    await checkMembers(await context({ nameserver }).locate<typeof bank>('com.foo.bank'))
  })

  it('of an object that is returned, passed or forwarded', async () => {
    const { proxy } = await serve({ open: () => bank })
    const other = await serve({ check: (received: unknown) => checkMembers(received as Bank) })
    await checkMembers(await proxy.open())
    await other.proxy.check(bank)
    await other.proxy.check(await proxy.open())
  })

  it('of an object that is exposed and received again', async () => {
    const changing = expose<{ me: unknown; total: unknown }>({ me: () => 1, total: 1 }, { total: {} })
    const kept: unknown[] = []
    const { proxy } = await serve({
      open: (): unknown => changing,
      keep: (received: unknown) => kept.push(received),
    })
    const first = (await proxy.open()) as Bank
    await proxy.keep(changing)
    const derived = call(first, { retries: 0 })
    expose(Object.assign(changing, bank), { me: {} })
    assert.deepEqual([Reflect.get(first.me, 'restore'), (await first.me).restore], [undefined, false])
    assert.equal(await proxy.open(), first)
    await proxy.keep(changing)
    for (const each of [first, derived, kept[0] as Bank]) await checkMembers(each)
  })

  it('of an object that is received again without its methods', async () => {
    const others = Array.from({ length: 40 }, () => expose({ total: () => 1 }))
    const { proxy } = await serve({ open: () => bank, openAll: () => [...others, bank] })
    const first = await proxy.open()
    await proxy.openAll()
    await checkMembers(first)
  })

  it('of instances that disagree', async () => {
    const { address: nameserver } = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
    const earlier = { me: () => me, total: () => 1 }
    for (const each of [earlier, bank, earlier]) {
      const daemon = await start({ nameserver })
      daemon.provide('com.foo.bank', each)
      await daemon.registered
    }
    const proxy = await context({ nameserver, balance: 'roundRobin' }).locate<typeof bank>('com.foo.bank')
    await until(async () => (await proxy.total()) === 1 && getBinding(proxy).route.memberNames?.length === 3)
    assert.deepEqual([typeof Reflect.get(proxy.me, 'name'), typeof proxy.total.name], ['function', 'string'])
  })

  it('of a daemon with hooks, which does not reveal its methods', async () => {
    const { daemon } = await serve(bank)
    daemon.use((_, next) => next())
    const proxy = context().connect<typeof bank>(daemon.address, 'com.foo.it')
    assert.deepEqual(await proxy.me, me)
    await checkAttribute(proxy)
    assert.notEqual(Reflect.get(proxy.total, 'cancel'), undefined)
  })

  it('of a daemon with metrics', async () => {
    const daemon = await start({ metrics: true })
    daemon.provide('com.foo.it', bank)
    const proxy = context().connect<typeof bank>(daemon.address, 'com.foo.it')
    await ping(proxy)
    await checkMembers(proxy)
  })

  it('only if the rules let the caller read the attribute', async () => {
    const daemon = await start({
      authentication: { policy: 'optional', validate: (name) => ({ name, roles: [] }) },
      rules: [
        { allow: 'call', users: ['owner'] },
        { allow: 'call', users: ['guest'], names: ['*.total'] },
      ],
    })
    daemon.provide('com.foo.it', bank)
    const proxy = context().connect<typeof bank>(daemon.address, 'com.foo.it')
    const { route } = getBinding(proxy)
    await assert.rejects(proxy.total(), AccessDenied)
    assert.deepEqual(route.memberNames, [])
    await call(proxy, { token: 'guest' }).total()
    assert.deepEqual(route.memberNames, [])
    const owner = call(proxy, { token: 'owner' })
    await owner.total()
    await checkAttribute(owner)
  })

  it('of many objects, whose method names would exceed the size limit of a message', async () => {
    const daemon = await start({ maxMessageSize: 1000 })
    const service = { check: (all: unknown[]) => checkAttribute(all.at(-1) as Bank) }
    daemon.provide('com.foo.it', service)
    const objects = Array.from({ length: 400 }, () => expose({ ['m'.repeat(10_000)]: () => 1 }))
    const proxy = context().connect<typeof service>(daemon.address, 'com.foo.it')
    await ping(proxy)
    await proxy.check([...objects, bank])
  })

  it('when their properties are copied', async () => {
    const { proxy } = await serve(bank)
    assert.deepEqual(Object.keys(proxy.total), ['then', 'catch', 'finally'])
    assert.deepEqual(await Object.assign({}, proxy.me), me)
    assert.equal(typeof (await Promise.resolve(promisify(proxy.total as () => unknown))), 'function')
    assert.equal(await Object.freeze(proxy.total)(), 1)
    assert.equal(Object.keys(proxy.total).length, 3)
  })

  for (const kind of ['plain', 'guarded', 'forwarding'])
    it(`or warns once, when a ${kind} daemon reports that the member is an attribute`, async () => {
      const program = also(
        startTypeScript(join(import.meta.dirname, '../helpers/unknown-members.ts'), [kind]),
      )
      assert.equal(await program.readLine(), '[]')
      assert.equal(await program.readLine(), '["AttributeWarning"]')
    })
})

describe('a change to a part of an attribute', () => {
  const serve = useServe()
  const { also } = useFixtures()

  it('throws if the attribute is known, and assign reaches the service', async () => {
    let settings = { limit: 90, night: { limit: 60 } }
    const heater = {
      get settings() {
        return settings
      },
      set settings(value) {
        settings = value
      },
    }
    const { proxy } = await serve(expose(heater, { settings: { settable: true } }))
    const refusal = {
      name: 'TypeError',
      message: /^The change to "limit" does not reach the service.* assign/,
    }
    assert.throws(() => Reflect.set(proxy.settings, 'limit', 40), refusal)
    assert.throws(() => Reflect.set(Reflect.get(proxy.settings, 'night') as object, 'limit', 40), refusal)
    assert.throws(() => Reflect.deleteProperty(proxy.settings, 'limit'), refusal)
    await assign(proxy, 'settings', { ...(await proxy.settings), limit: 40 })
    assert.equal(settings.limit, 40)
  })

  it('warns once if the member is known to be an attribute only later', async () => {
    const program = also(startTypeScript(join(import.meta.dirname, '../helpers/local-writes.ts'), []))
    assert.equal(await program.readLine(), '[]')
    const [warning, ...others] = JSON.parse(await program.readLine()) as string[]
    assert.match(
      String(warning),
      /^CZMQ_REMOTE_LOCAL_PROPERTY: The change to "limit" does not reach the service/,
    )
    assert.deepEqual(others, [])
  })
})

describe('a stored member of an object by reference', () => {
  const serve = useServe()

  it('keeps its object from being garbage-collected', async () => {
    const objects: WeakRef<object>[] = []
    const { proxy } = await serve({
      open() {
        const object = expose({ total: () => 1 })
        objects.push(new WeakRef(object))
        return object
      },
    })
    const [total] = await proxy.open().then((each) => [each.total] as const)
    await proxy.open().then(() => undefined)
    const isSecondFreed = (): boolean => {
      collectGarbage()
      return !objects[1]?.deref()
    }
    await until(isSecondFreed, { interval: 50 })
    assert.equal(await total(), 1)
  })
})
