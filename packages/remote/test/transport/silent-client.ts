import { connect } from 'node:net'
import { portOf } from '../../../../test/helpers/port.ts'
import { until } from '../../../../test/helpers/until.ts'
import { DEALER, encodeParts } from '../../../../test/helpers/zmtp.ts'
import { PROTOCOL_VERSION, pack } from '../../src/protocol/messages.ts'

/** Connects a client that sends HELLO, never replies, and collects the bytes that it receives. */
export async function connectSilentClient(
  also: (closable: { close(): unknown }) => void,
  address: string,
  header: object,
): Promise<{ bytes: Buffer }> {
  const hello = pack('HELLO', { version: PROTOCOL_VERSION, ...header })
  const socket = connect(portOf(address), '127.0.0.1')
  also({ close: () => socket.destroy() })
  const peer = { bytes: Buffer.alloc(0) }
  socket.on('error', () => undefined).write(DEALER.opening)
  socket.on('data', (chunk: Buffer) => (peer.bytes = Buffer.concat([peer.bytes, chunk])))
  await until(() => peer.bytes.includes('READY'))
  socket.write(Buffer.concat(encodeParts(hello, 3)))
  return peer
}
