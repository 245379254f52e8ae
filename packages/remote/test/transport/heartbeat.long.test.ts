import assert from 'node:assert/strict'
import { Dealer, context as shared } from 'czmq'
import { itWithSharedClock } from '../../../../test/helpers/shared-clock.ts'
import { describeIf } from '../../../../test/helpers/skip.ts'
import { until } from '../../../../test/helpers/until.ts'
import { toHeartbeatOptions } from '../../src/transport/heartbeat.ts'
import { blockEventLoop } from '../helpers/block.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { hasDirectSockets, TRANSPORTS } from '../helpers/transports.ts'
import { createSocketFactories, LIBZMQ_OPTIONS, TCP } from './direct/factories.ts'
import { connectSilentClient } from './silent-client.ts'

const FAST_HEARTBEAT = { interval: 100, timeout: 1500 }

describe('the heartbeat interval that a client requests', () => {
  const { also, daemon } = useFixtures()

  for (const { name, options } of TRANSPORTS)
    itWithSharedClock(`does not keep the session of an unresponsive client alive (${name})`, async () => {
      const service = await daemon({ ...options, heartbeat: { interval: 50, timeout: 500 }, linger: 0 })
      const peer = await connectSilentClient(also, service.address, { heartbeat: 200 })
      await until(() => peer.bytes.includes('session_id') && service.statistics.sessions === 0)
    })
})

describeIf('the addon', hasDirectSockets)('direct sockets', () => {
  const { also } = useFixtures()
  const { echoServer, client } = createSocketFactories(also)

  itWithSharedClock("reply to libzmq's heartbeats even if JavaScript is blocked from the start", async () => {
    const dealer = also(
      new Dealer({ ...LIBZMQ_OPTIONS, ...toHeartbeatOptions(FAST_HEARTBEAT), reconnectInterval: -1 }),
    )
    const [ours, theirs] = [
      await echoServer(),
      await echoServer(TCP, { context: shared, heartbeat: FAST_HEARTBEAT }),
    ]
    dealer.connect(ours)
    const { socket, messages, events, ready } = client(theirs)
    blockEventLoop(FAST_HEARTBEAT.timeout + 700)
    await ready()
    socket.send(['alive'])
    await dealer.send('alive')
    assert.equal(String(await dealer.receive()), 'alive')
    await until(() => messages.length > 0)
    assert.deepEqual(events, ['ready'])
  })
})
