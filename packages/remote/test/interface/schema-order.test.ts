import assert from 'node:assert/strict'
import { z } from 'zod'
import { expose, type Schema } from '../../src/index.ts'
import { useServe } from '../helpers/serve.ts'

describe('a method with schemas', () => {
  const serve = useServe()

  async function serveRegister(schema: Schema) {
    let value = 0
    const register = {
      set(next: number): number {
        value = next
        return value
      },
      get: (): number => value,
    }
    return (await serve(expose(register, { set: { schema: { args: [schema], result: schema } } }))).proxy
  }

  it('begins and replies before a later call, if they are synchronous', async () => {
    const register = await serveRegister(z.number())
    const replies: string[] = []
    await Promise.all([
      register.set(1).then((each) => replies.push(`set ${each}`)),
      register.get().then((each) => replies.push(`get ${each}`)),
    ])
    assert.deepEqual(replies, ['set 1', 'get 1'])
  })

  it('waits for a schema that returns a promise', async () => {
    const validate = async (value: unknown) => ({ value: Number(value) + 1 })
    const register = await serveRegister({ '~standard': { version: 1, vendor: 'test', validate } })
    assert.deepEqual([await register.set(1), await register.get()], [3, 2])
  })
})
