import assert from 'node:assert/strict'
import { once } from 'node:events'
import { Dealer } from 'czmq'
import { DEFAULT_HEARTBEAT } from '../../src/transport/heartbeat.ts'
import { LibzmqServerSocket } from '../../src/transport/libzmq/server.ts'
import { useFixtures } from '../helpers/fixtures.ts'

describe("a daemon's libzmq socket", () => {
  const { also } = useFixtures()

  it('warns with the cause when an error stops its receive loop', async () => {
    const socket = also(
      await LibzmqServerSocket.listen({
        addresses: ['tcp://127.0.0.1:*'],
        legacyAddress: undefined,
        heartbeat: DEFAULT_HEARTBEAT,
        maxMessageSize: -1,
        context: undefined,
      }),
    )
    const cause = new Error('out of order')
    const served = socket.serve(() => {
      throw cause
    })
    const warned = once(process, 'warning')
    const dealer = also(new Dealer({ linger: 0 }))
    dealer.connect(socket.addresses[0] ?? '')
    await dealer.send(['', 'PING'])
    await served
    const [warning] = (await warned) as [Error]
    assert.deepEqual([warning.name, warning.cause], ['DaemonWarning', cause])
    assert.match(warning.message, /tcp:\/\/127\.0\.0\.1:\d+ has stopped receiving.*out of order/)
  })
})
