import assert from 'node:assert/strict'
import { Certificate, Context, Handle, Push, Socket } from '../../src/index.ts'

const code = (value: string) => ({ name: 'TypeError', code: value })

describe('errors for invalid calls', () => {
  it('have a code for a class that cannot be constructed with new', () => {
    for (const each of [Handle, Certificate, Socket]) {
      assert.throws(() => Reflect.construct(each, [8, {}]), code('ERR_ILLEGAL_CONSTRUCTOR'), each.name)
    }
  })

  it('are not caused by a second argument to Context, which is ignored', () => {
    for (const each of [null, 1, () => 'no handle', Push]) {
      const context: Context = Reflect.construct(Context, [{}, each])
      assert.equal(context.handle.kind, 'zctx')
      context.close()
    }
  })

  it('have a code for a value without a JSON form, and nothing is sent', async () => {
    using push = new Push()
    const circle: unknown[] = []
    circle.push(circle)
    for (const each of [undefined, () => 1, 1n, circle]) {
      await assert.rejects(push.sendJson(each), code('ERR_INVALID_ARG_VALUE'))
    }
  })

  it('have a code when a value is nested too deeply for JSON', async () => {
    using push = new Push()
    let nested: unknown[] = []
    for (let level = 0; level < 100_000; level++) nested = [nested]
    await assert.rejects(push.sendJson(nested), { ...code('ERR_INVALID_ARG_VALUE'), message: /too deeply/ })
  })

  it('have a code for invalid options of sendJson', async () => {
    using push = new Push()
    for (const each of [null, 'options', 1, { frames: null }, { frames: 1 }, { frames: 'text' }]) {
      await assert.rejects(push.sendJson(1, each as never), code('ERR_INVALID_ARG_TYPE'))
    }
  })

  it('are rethrown unchanged if they come from toJSON', async () => {
    using push = new Push()
    const own = new RangeError('own')
    const value = {
      toJSON: () => {
        throw own
      },
    }
    await assert.rejects(push.sendJson(value), (error) => error === own)
  })

  it('have a code if the argument of sendMany is not a list', async () => {
    using push = new Push()
    for (const each of [null, undefined, 1, {}, Symbol('s'), 'text']) {
      await assert.rejects(push.sendMany(each as never), code('ERR_INVALID_ARG_TYPE'))
    }
  })
})
