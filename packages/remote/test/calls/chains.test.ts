import assert from 'node:assert/strict'
import { AsyncResource } from 'node:async_hooks'
import { EventEmitter } from 'node:events'
import { pipeline } from 'node:stream/promises'
import { callbackify, inspect, promisify } from 'node:util'
import { call, current, expose, invoke } from '../../src/index.ts'
import { useServe } from '../helpers/serve.ts'

/** Reads a path of properties as a JavaScript program can, without awaiting the steps. */
const at = (value: unknown, path: string): unknown =>
  path.split('.').reduce((each, name) => Reflect.get(each as object, name), value)

function createBank() {
  const owner = { name: 'Ada', _id: 7, cards: ['red'], spouse: null }
  const account = expose(
    { isAdmin: false, owner, token: () => current().caller.token },
    { isAdmin: {}, owner: {} },
  )
  const open = (name: string): typeof account => {
    if (name !== 'guest') throw new Error('No such account')
    return account
  }
  return expose({ me: account, open, owner: () => owner }, { me: {} })
}

describe('a chain', () => {
  const serve = useServe()

  for (const way of ['pipelining', 'a hook'])
    describe(`with ${way}`, () => {
      const connect = async () => {
        const { proxy, com } = await serve(createBank())
        if (way === 'a hook') com.use((_, next) => next())
        return proxy
      }

      it('reads attributes at any depth', async () => {
        const bank = await connect()
        const values = {
          isAdmin: false,
          'owner.name': 'Ada',
          'owner._id': 7,
          'owner.cards.length': 1,
          'owner.age': undefined,
        }
        for (const [path, value] of Object.entries(values)) {
          assert.equal(await at(bank.open('guest'), path), value)
          assert.equal(await at(bank.me, path), value)
        }
        assert.equal(await at(bank.owner(), 'name'), 'Ada')
      })

      it('rejects with the error of the step that has failed', async () => {
        const bank = await connect()
        await assert.rejects(async () => bank.open('other').isAdmin, /No such account/)
        await assert.rejects(async () => at(bank.open('other'), 'owner.name'), /No such account/)
        await assert.rejects(async () => at(bank.open('guest'), 'isAdmn'), /'isAdmn' not found/)
        await assert.rejects(async () => at(bank, 'you.owner.name'), /'you' not found/)
        await assert.rejects(async () => at(bank.me, 'owner.spouse.name'), TypeError)
      })

      it('resolves an uncalled method to a function with its options', async () => {
        const bank = call(await connect(), { token: 'guest' })
        const getMethod = async () => bank.open('guest').token
        assert.equal(await (await getMethod())(), 'guest')
      })
    })

  it('calls a proxy that a later step returns under the identity of the caller', async () => {
    const backend = await serve({ token: () => current().caller.token })
    backend.com.token = 'service'
    const { proxy } = await serve({
      open: () => expose({ backend: (): { token(): unknown } => backend.proxy }),
    })
    assert.equal(await proxy.open().backend().token(), null)
  })

  it('passes an argument that cannot be sent to a later step that runs locally', async () => {
    const { proxy } = await serve({ open: () => expose({ list: () => [1] }) })
    const concat = at(proxy.open().list(), 'concat') as (item: unknown) => Promise<unknown[]>
    const item = new AbortController()
    assert.equal((await concat(item))[1], item)
  })

  it('leaves methods usable as ordinary functions', async () => {
    const { proxy } = await serve({ add: (a: number, b: number) => a + b })
    const listener: (a: number, b: number) => unknown = proxy.add
    assert.deepEqual(new EventEmitter().on('sum', listener).listeners('sum'), [proxy.add])
    assert.match(inspect(proxy.add), /Function/)
    assert.equal(Number(proxy.add.length), 0)
    const converted = promisify(callbackify(proxy.add))
    const [bound, scoped] = [proxy.add.bind(null, 1), AsyncResource.bind(proxy.add)]
    assert.deepEqual([await bound(2), await scoped(1, 2), await converted(1, 2)], [3, 3, 3])
  })

  it('gives wrapping libraries the name and length of a method that was never called', async () => {
    const { proxy } = await serve(createBank())
    for (const method of [proxy.owner, (await proxy.open('guest')).token]) {
      assert.deepEqual([typeof method.name, method.length], ['string', 0])
      for (const name of ['displayName', 'isSinonProxy', 'restore']) assert.equal(at(method, name), undefined)
    }
  })

  it('does not let Node take a method for a stream', async () => {
    const { proxy } = await serve({ store: (_: unknown) => 0 })
    await assert.rejects(pipeline(['line'], proxy.store), /AbortSignal cannot be sent/)
  })

  for (const [setting, value] of Object.entries({ stackTraceLimit: 0, prepareStackTrace: () => 'custom' }))
    it(`lets Node wrap a method if the program sets Error.${setting}`, async () => {
      const { proxy } = await serve({ open: () => expose({ count: () => 3 }) })
      let count: () => unknown = proxy.open().count
      const original: unknown = Reflect.get(Error, setting)
      Reflect.set(Error, setting, value)
      try {
        count = AsyncResource.bind(count)
        assert.equal(Reflect.get(Error, setting), value)
      } finally {
        Reflect.set(Error, setting, original)
      }
      assert.equal(await count(), 3)
    })

  it('reads named fields that were empty when their object was exposed, and calls unnamed functions', async () => {
    const lock = {
      owner: null as unknown,
      since: undefined,
      take: (name: string) => void Object.assign(lock, { owner: name }),
    }
    const { daemon, com } = await serve({ unused: () => 0 })
    daemon.provide('com.foo.lock', lock, { methods: { owner: {}, since: {} } })
    const proxy = com.connect<typeof lock>(daemon.address, 'com.foo.lock')
    await proxy.take('Ada')
    assert.deepEqual([await proxy.owner, await invoke(proxy, '.since')], ['Ada', undefined])
  })
})
