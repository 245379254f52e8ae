import assert from 'node:assert/strict'
import { invoke } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { useServe } from '../helpers/serve.ts'

describe('values passed by copy', () => {
  const fixtures = useFixtures()
  const serve = useServe(fixtures)
  const { daemon: start, context } = fixtures

  it('a copy loses shared objects, symbol keys, properties of arrays, and subclasses', async () => {
    const { proxy } = await serve({ echo: (values: unknown[]) => values })
    const shared = { [Symbol('key')]: 1 }
    const values = [shared, shared, Object.assign([1], { unit: 'm' }), new (class extends Map {})()]
    const [error, ...copies] = await proxy.echo([new TypeError('Failed'), ...values])
    assert.deepEqual(copies, [{}, {}, [1], new Map()])
    assert.notEqual(copies[0], copies[1])
    assert.deepEqual([error?.constructor, String(error)], [Error, 'TypeError: Failed'])
  })

  it('a value of JSON.rawJSON is refused, as an argument before and after connecting, and as a result', async () => {
    const daemon = await start()
    const id = JSON.rawJSON('12345678901234567891')
    const target = { put: (_: unknown) => {}, get: (): unknown => ({ id }) }
    daemon.provide('com.foo.it', target, { methods: { put: { oneway: true } } })
    const proxy = context().connect(daemon.address, 'com.foo.it')
    const refusal = /JSON.rawJSON cannot be sent. Send a bigint or a string/
    await assert.rejects(async () => invoke(proxy, 'put', [{ id }]), refusal)
    await assert.rejects(invoke(proxy, 'get', []), refusal)
    await assert.rejects(async () => invoke(proxy, 'put', [{ id }]), refusal)
  })

  it('the arguments of a declared one-way method are copied while the connection is made', async () => {
    const [daemon, received, bytes] = [await start(), Promise.withResolvers<Buffer>(), Buffer.from('old')]
    daemon.provide('com.foo.it', { put: received.resolve }, { methods: { put: { oneway: true } } })
    const sent = invoke(context().connect(daemon.address, 'com.foo.it'), 'put', [bytes])
    bytes.write('new')
    await sent
    assert.equal(String(await received.promise), 'old')
  })
})
