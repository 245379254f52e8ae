import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { Link } from '../../src/session/link.ts'
import { useFixtures } from '../helpers/fixtures.ts'

describe('a daemon before 0.5.0', () => {
  const { daemon: start, context } = useFixtures()
  afterEach(() => mock.restoreAll())

  it('is refused when it reports a stored value, and the call is not repeated', async () => {
    const greetings = mock.method(Link.prototype, 'readPeerFeatures').mock
    let count = 0
    const shop = {
      store(): void {
        count++
        // The daemon's link is the first to read a greeting
        const link = greetings.calls[0]?.this as Link
        link.emit('HELLO', { stored: 'com.foo.shop' })
      },
    }
    const daemon = await start()
    daemon.provide('com.foo.shop', shop, { methods: { store: { idempotent: true } } })

    const proxy = context().connect<typeof shop>(daemon.address, 'com.foo.shop')
    await assert.rejects(async () => proxy.store(), {
      name: 'ConfigurationError',
      message: `The daemon at ${daemon.address} is too old. Update its @czmq/remote to 0.6.0 or later`,
    })
    assert.equal(count, 1)
  })
})
