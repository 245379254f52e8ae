import assert from 'node:assert/strict'
import { z } from 'zod'
import { collectWarnings } from '../../../../test/helpers/warnings.ts'
import type { MethodOptions } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

describe('a zod schema', () => {
  const { daemon: start, context } = useFixtures()
  const asynchronous = z.string().refine(async (id) => id === '7')

  /** Calls a method twice, and resolves to the warnings. Each test needs its own name, which warns only once. */
  async function callTwice(name: string, options: MethodOptions): Promise<string[]> {
    const daemon = await start()
    daemon.provide('com.foo.orders', { [name]: (id: string) => id }, { methods: { [name]: options } })
    const orders = context().connect<Record<string, (id: string) => string>>(daemon.address, 'com.foo.orders')
    const warnings = await collectWarnings(async () => {
      assert.deepEqual([await orders[name]?.('7'), await orders[name]?.('7')], ['7', '7'])
    })
    return warnings.map(({ code, message }) => `${code}: ${message.split(',')[0]}`)
  }

  it('causes one warning if it checks an argument asynchronously', async () => {
    assert.deepEqual(await callTwice('findOrder', { schema: { args: [asynchronous] } }), [
      "CZMQ_REMOTE_ASYNC_SCHEMA: A zod schema of method 'findOrder' is asynchronous",
    ])
  })

  it('causes one warning if it checks a result asynchronously', async () => {
    assert.deepEqual(await callTwice('nextOrder', { schema: { result: asynchronous } }), [
      "CZMQ_REMOTE_ASYNC_SCHEMA: A zod schema of method 'nextOrder' is asynchronous",
    ])
  })

  it('causes no warning if it is synchronous', async () => {
    const schema = z.string().refine((id) => id === '7')
    assert.deepEqual(await callTwice('echoOrder', { schema: { args: [schema], result: schema } }), [])
  })
})
