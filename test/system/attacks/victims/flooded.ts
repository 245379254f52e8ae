/**
 * A PULL that gets more messages than fit into its queue, followed by PINGs, before its peer resets. The set
 * of polled descriptors shows what libzmq's thread has noticed.
 */

import { Pull, type SocketOptions } from '../../../../src/index.ts'
import { countPausedDescriptors } from '../../../helpers/epoll.ts'
import { until } from '../../../helpers/until.ts'
import { Peer } from '../peer.ts'
import * as zmtp from '../zmtp.ts'

const MESSAGE_COUNT = 12
const DEADLINE_MS = 30_000
const { pings, full, reads, options } = JSON.parse(process.env.FLOOD ?? '{}') as {
  pings: number
  full: boolean
  reads: boolean
  options: SocketOptions<Pull>
}

const server = new Pull({ linger: 0, ...options })
const { events } = server
const peer = new Peer(await server.bind('tcp://127.0.0.1:*'))
peer.write(zmtp.greeting('NULL'))
peer.write(zmtp.command('READY', zmtp.metadata('PUSH')))
while ((await events.receive({ timeout: DEADLINE_MS })).type !== 'handshake');
const before = countPausedDescriptors()
const ping = zmtp.command('PING', Buffer.alloc(2))
const message = zmtp.frame('x')
peer.write(Buffer.concat([...Array(MESSAGE_COUNT).fill(message), ...Array(pings).fill(ping)]))
if (full) await until(() => countPausedDescriptors() > before)
peer.reset()
await peer.gone()
if (full) await until(() => countPausedDescriptors() <= before)
for (let count = 0; reads && count < MESSAGE_COUNT; count++) await server.receive({ timeout: DEADLINE_MS })
while ((await events.receive({ timeout: DEADLINE_MS })).type !== 'disconnect');
console.log('alive')
server.close()
