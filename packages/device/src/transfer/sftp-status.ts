// Reads the status packets with which an SFTP server reports a request's outcome.

import { TransferFailed } from '../target/errors.ts'
import { FieldReader, malformedReplyError, PACKET_TYPE, type Packet } from './sftp-packets.ts'
import { quoteDeviceText } from './wire.ts'

export const STATUS_OK = 0
export const STATUS_EOF = 1
export const STATUS_NO_FILE = 2
export const STATUS_DENIED = 3
export const STATUS_UNSUPPORTED = 8

const STATUS_MESSAGES = ['', 'End of file', 'No such file', 'Permission denied']

/** The errors of writes that have failed without a reason. SFTP 3 has no code for a full disk. */
const unexplainedWrites = new WeakSet<TransferFailed>()

export function readStatusCode({ type, body }: Packet): number {
  if (type !== PACKET_TYPE.status) throw malformedReplyError()
  return new FieldReader(body).uint32()
}

/** Returns the error for a failed request. `what` is the start of its message. */
export function statusError(reply: Packet, what: string): TransferFailed {
  return new TransferFailed(`${what} on the device: ${quoteDeviceText(readReason(reply))}`, {
    delivered: true,
  })
}

/** Like {@link statusError}, for a request that stores data. */
export function writeError(reply: Packet, what: string): TransferFailed {
  const error = statusError(reply, what)
  if (readReason(reply) !== 'Failure') return error
  const hinted = new TransferFailed(`${error.message}. Its storage may be full`, { delivered: true })
  unexplainedWrites.add(hinted)
  return hinted
}

/** Returns whether a full disk may have caused an error. */
export function suggestsFullDisk(error: TransferFailed): boolean {
  return unexplainedWrites.has(error)
}

function readReason(reply: Packet): string {
  const code = readStatusCode(reply)
  const fields = new FieldReader(reply.body)
  fields.uint32()
  return (fields.isEmpty ? '' : fields.bytes().toString()) || STATUS_MESSAGES[code] || `status ${code}`
}
