import assert from 'node:assert/strict'
import { z } from 'zod'
import { invoke, type MethodSchema } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

describe('a zod schema', () => {
  const { daemon: start, context } = useFixtures()
  const exists = async (id: string): Promise<boolean> => id === '7'
  const asynchronous = z.string().refine(exists)

  async function find(schema: MethodSchema, body: (id: string) => unknown = (id) => id): Promise<unknown> {
    const daemon = await start()
    daemon.provide('com.foo.orders', { find: body }, { methods: { find: { schema } } })
    return invoke(context().connect(daemon.address, 'com.foo.orders'), 'find', ['7'])
  }

  it('fails its calls if it is asynchronous, until the method makes that check', async () => {
    const error = { type: 'ConfigurationError', message: /'find' is asynchronous.*into the method$/ }
    await assert.rejects(find({ args: [asynchronous] }), error)
    await assert.rejects(find({ result: asynchronous }), error)
    assert.equal(await find({ args: [z.string()], result: z.boolean() }, exists), true)
  })

  it('fails its call with the error that a synchronous check throws', async () => {
    const throwing = z.string().refine(() => assert.fail('no database'))
    await assert.rejects(find({ args: [throwing] }), /no database/)
  })
})
