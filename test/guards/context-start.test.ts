import assert from 'node:assert/strict'
import { Authenticator, Context, Push, zmq, zsocket } from '../../src/index.ts'
import { runChild } from '../helpers/child.ts'

/** Sets options by their number in C. */
class Numbered extends Context {
  set value([option, value]: readonly [number, number]) {
    this.setInt32Option(option, value)
  }
}

describe('startup options of a context', () => {
  for (const name of ['ioThreads', 'maxSockets', 'threadPriority', 'threadSchedulingPolicy'] as const) {
    it(`setting ${name} throws EBUSY after the first socket was created`, () => {
      using context = new Context()
      new Push({ context }).close()
      assert.throws(
        () => {
          context[name] = 3
        },
        { name: 'CzmqError', code: 'EBUSY', message: new RegExp(`${name}.*before`) },
      )
    })
  }

  it('throw EBUSY after an authenticator was created', () => {
    using context = new Context()
    using _authenticator = new Authenticator({ context })
    assert.throws(() => Object.assign(context, { maxSockets: 2000 }), { code: 'EBUSY' })
  })

  it('throw EBUSY after another thread has created a socket, unless they keep their values', async () => {
    const { stdout, stderr } = await runChild('test/guards/children/context-start.ts')
    const [changed, repeated] = JSON.parse(stdout || assert.fail(stderr)) as string[][]
    assert.deepEqual(changed, ['EBUSY', 'EBUSY', 'EBUSY', 'EBUSY'])
    assert.deepEqual(repeated, ['set', 'set', 'set'])
  })

  it('keep their values when a change throws EBUSY', () => {
    using context = new Numbered({ maxSockets: 3 })
    zsocket.new(context.handle, zmq.PUSH)
    assert.throws(() => Object.assign(context, { maxSockets: 10 }), { code: 'EBUSY' })
    assert.throws(() => Object.assign(context, { value: [zmq.MAX_SOCKETS, 10] }), { code: 'EBUSY' })
    assert.equal(context.maxSockets, 3)
  })

  it('can be set again to their current values', () => {
    using context = new Context({ maxSockets: 3, ioThreads: 2 })
    new Push({ context }).close()
    Object.assign(context, { maxSockets: 3, ioThreads: 2 })
  })

  it('do not prevent changes to ipv6, blocky or maxMessageSize after the first socket', () => {
    using context = new Context()
    new Push({ context }).close()
    Object.assign(context, { ipv6: true, blocky: false, maxMessageSize: 1000 })
    using push = new Push({ context })
    assert.deepEqual([push.ipv6, push.linger, push.maxMessageSize], [true, 0, 1000])
  })

  it('reject a maxSockets value that would make libzmq abort', () => {
    for (const maxSockets of [0, 2 ** 20 + 1, 2 ** 31 - 1])
      assert.throws(() => new Context({ maxSockets }), { code: 'ERR_OUT_OF_RANGE' })
    using context = new Context({ maxSockets: 2 ** 20 })
    new Push({ context }).close()
  })
})
