import assert from 'node:assert/strict'
import { z } from 'zod'
import { expose, introspect, invoke } from '../../src/index.ts'
import { useServe } from '../helpers/serve.ts'

const subtract = (from: number, amount: number): number => from - amount

describe("an object's own getter", () => {
  const serve = useServe()

  it('runs only when it is read, if the options name it', async () => {
    let count = 0
    const job = {
      get rows() {
        return ++count
      },
    }
    const { proxy, daemon } = await serve({ open: () => expose(job, { rows: {} }) })
    daemon.provide('com.foo.job', job, { methods: { rows: {} } })
    const received: { rows: unknown } = await proxy.open()
    assert.deepEqual([count, await received.rows, await received.rows], [0, 1, 2])
    await assert.rejects(invoke(received, 'rows'), /is an attribute/)
  })

  for (const options of [{}, { subtract: {} }, { subtract: { idempotent: true } }])
    it(`is a method if it returns a function, with the options ${JSON.stringify(options)}`, async () => {
      const { proxy } = await serve(
        expose(
          {
            get subtract() {
              return subtract
            },
          },
          options,
        ),
      )
      const { required_arguments, idempotent } = (await introspect(proxy)).methods.subtract ?? {}
      assert.deepEqual(
        [required_arguments, idempotent],
        [['from', 'amount'], options.subtract?.idempotent === true],
      )
      assert.deepEqual(
        [await proxy.subtract(3, 1), await invoke(proxy, 'subtract', { amount: 1, from: 3 })],
        [2, 2],
      )
      await assert.rejects(invoke(proxy, '.subtract'), /is a method/)
    })

  it('begins a chain if its options also suit an attribute', async () => {
    const job = {
      get rows() {
        return [1, 2]
      },
    }
    const options = { rows: { idempotent: true, schema: { result: z.array(z.number()) } } }
    const { proxy } = await serve({ open: () => expose(job, options) })
    const rows: { length: unknown } = (await proxy.open()).rows
    assert.equal(await rows.length, 2)
  })

  it('keeps the schema of its function', async () => {
    const schema = { args: [z.number(), z.number().positive()] }
    const { proxy } = await serve(
      expose(
        {
          get subtract() {
            return subtract
          },
        },
        { subtract: { schema } },
      ),
    )
    await assert.rejects(proxy.subtract(3, -1), /does not take these arguments/)
  })

  it('may throw or reject if the options do not name it', async () => {
    const { proxy } = await serve({
      subtract,
      get rows(): number {
        throw new Error('Not yet')
      },
      get report() {
        return Promise.reject(new Error('Not yet'))
      },
    })
    const { methods, attributes } = await introspect(proxy)
    assert.deepEqual([Object.keys(methods), attributes], [['subtract'], []])
  })
})
