import assert from 'node:assert/strict'
import { BadRequest, invoke, type RemoteError, type Schema } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

/** Creates a Standard Schema, as validation libraries do. */
function schema<Value>(text: string, check: (value: unknown) => value is Value): Schema<Value> {
  return {
    '~standard': {
      version: 1,
      vendor: 'the tests',
      validate: async (value) =>
        check(value) ? { value } : { issues: [{ message: text, path: ['here', { key: 0 }] }] },
    },
  }
}

const isPrice = schema('must be positive', (value): value is number => typeof value === 'number' && value > 0)
const trimmed: Schema<string> = {
  '~standard': { version: 1, vendor: 'the tests', validate: (value) => ({ value: String(value).trim() }) },
}

describe('arguments and results with schemas', () => {
  const { daemon: start, context } = useFixtures()

  const shop = async (): Promise<{ order(name: string, price?: number): unknown }> => {
    const daemon = await start()
    daemon.provide(
      'com.foo.shop',
      { order: (name: string, price: number = 1) => (price === 13 ? -1 : [name, price]) },
      {
        methods: {
          order: { schema: { args: [trimmed, null], result: schema('must be a list', Array.isArray) } },
        },
      },
    )
    daemon.provide(
      'com.foo.strict',
      { pay: (price: number) => price },
      { methods: { pay: { schema: { args: [isPrice] } } } },
    )
    const com = context()
    const strict = com.connect<{ pay(price: unknown): number }>(daemon.address, 'com.foo.strict')
    assert.equal(await strict.pay(1), 1)
    await assert.rejects(strict.pay(-1), (error: RemoteError) => {
      assert(error instanceof BadRequest)
      assert.deepEqual(error.data, { issues: [{ path: '0.here.0', message: 'must be positive' }] })
      assert.match(error.message, /'pay' does not take these arguments: price\.here\.0: must be positive/)
      return true
    })
    return com.connect<{ order(name: string, price?: number): unknown }>(daemon.address, 'com.foo.shop')
  }

  it('are transformed by the schema, or rejected if they are invalid', async () => {
    const { order } = await shop()
    assert.deepEqual(await order('  book '), ['book', 1])
    await assert.rejects(async () => order('book', 13), { code: 1, message: /returned an invalid result/ })
  })

  it("use the schema's default for a missing argument, or the method's default if the schema has none", async () => {
    const daemon = await start()
    const euro: Schema<string> = {
      '~standard': {
        version: 1,
        vendor: 'the tests',
        validate: (value) => ({ value: String(value ?? 'EUR') }),
      },
    }
    const schema = { args: [null, isPrice, euro] }
    const pay = (what: string, price: number = 5, currency: string = 'USD'): string =>
      `${what} ${price} ${currency}`
    daemon.provide('com.foo.till', { pay }, { methods: { pay: { schema } } })
    const till = context().connect<{ pay: typeof pay }>(daemon.address, 'com.foo.till')
    assert.equal(await till.pay('book'), 'book 5 EUR')
    assert.equal(await till.pay('book', undefined, 'CHF'), 'book 5 CHF')
    assert.equal(await invoke(till, 'pay', { what: 'pen', currency: 'CHF' }), 'pen 5 CHF')
    await assert.rejects(invoke(till, 'pay', { what: 'pen', price: null }), { name: 'BadRequest' })
    const strict = { pay: (price: unknown) => price }
    daemon.provide('com.foo.strict', strict, { methods: { pay: { schema: { args: [isPrice] } } } })
    const needed = context().connect<{ pay(price?: number): unknown }>(daemon.address, 'com.foo.strict')
    await assert.rejects(async () => needed.pay(), { name: 'BadRequest', message: /must be positive/ })
  })
})
