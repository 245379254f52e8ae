import assert from 'node:assert/strict'
import { runInNewContext } from 'node:vm'
import { toPlainJson } from '../../src/http/plain-json.ts'
import { RemoteError, registerType, seal, unregisterType } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

const values: [code: string, value: unknown][] = [
  ['({ a: { b: [1, undefined] } })', { a: { b: [1, undefined] } }],
  ['Object.create(null, { a: { value: 1, enumerable: true } })', { a: 1 }],
  ['new Date(5)', new Date(5)],
  ['new Map([[{ key: 1 }, new Set([2])]])', new Map([[{ key: 1 }, new Set([2])]])],
  ['/a(b)/gi', /a(b)/gi],
  ['new Uint16Array([1, 2])', new Uint16Array([1, 2])],
  ['new Uint8Array([1, 2]).buffer', new Uint8Array([1, 2]).buffer],
  ['new DataView(new ArrayBuffer(2), 1)', new DataView(new ArrayBuffer(1))],
  ['class Pixels extends Uint8ClampedArray {}; new Pixels(2)', new Uint8ClampedArray(2)],
  ['class Days extends Date {}; new Days(5)', new Date(5)],
]

describe('a value from another realm', () => {
  const { daemon: start, context } = useFixtures()
  const ofRealm = (code: string): unknown => runInNewContext(code) as unknown

  it('is sent and received like a value from this realm', async () => {
    const daemon = await start()
    daemon.provide('com.foo.rules', { run: ofRealm, echo: (value: unknown) => value })
    const rules = context().connect<{ run(code: string): unknown; echo(value: unknown): unknown }>(
      daemon.address,
      'com.foo.rules',
    )
    for (const [code, value] of values) {
      assert.deepEqual(await rules.run(code), value, code)
      assert.deepEqual(await rules.echo(ofRealm(code)), value, code)
      assert.deepEqual(seal(ofRealm(code)).open(), value, code)
    }
  })

  it('is recognised as an Error when a method throws or returns such an error', async () => {
    const daemon = await start({ metrics: true })
    const service = ofRealm(`({
      answer: () => new RangeError('too far', { cause: new Error('why') }),
      fail: async () => { throw Object.assign(new TypeError('of a rule'), { code: 1404, data: new Map([[1, 2]]) }) },
    })`) as { answer(): RangeError; fail(): Promise<void> }
    daemon.provide('com.foo.rules', service)
    const rules = context().connect<typeof service>(daemon.address, 'com.foo.rules')
    const { name, message, cause } = await rules.answer()
    assert.deepEqual([name, message, String(cause)], ['RangeError', 'too far', 'Error: why'])
    const error: unknown = await Promise.resolve(rules.fail()).catch((thrown: unknown) => thrown)
    assert(error instanceof RemoteError)
    assert.deepEqual([error.type, error.code, error.data], ['TypeError', 1404, new Map([[1, 2]])])
    assert.deepEqual(daemon.metrics().find(({ method }) => method === 'fail')?.errors, { 1: 1 })
  })

  it('gives the same toPlainJson() output as a value from this realm', () => {
    for (const [code, value] of values) assert.equal(toPlainJson(ofRealm(code)), toPlainJson(value), code)
    assert.equal(toPlainJson(ofRealm('new Error("why")')), '{"name":"Error","message":"why"}')
  })

  it('is rejected if it is an instance of an unregistered class', () => {
    assert.throws(() => seal(ofRealm('class Point {}; new Point()')), /An instance of Point cannot be sent/)
  })

  it('is encoded by its registered type, even if it extends Map', () => {
    class Prices extends Map<string, number> {}
    registerType({
      name: 'prices',
      class: Prices,
      encode: (all) => [...all],
      decode: (all) => new Prices(all),
    })
    try {
      assert(seal(new Prices([['ZMQ', 42]])).open() instanceof Prices)
    } finally {
      unregisterType('prices')
    }
  })
})
