/**
 * The messages of the gossip protocol. Each is one frame that starts with a signature, the message type and
 * the protocol version. PUBLISH adds a key, a value and an unused time to live.
 *
 * This package extends the protocol with versioned values, which is possible because CZMQ ignores bytes after
 * a message. A client offers the extension by appending a marker to HELLO, and a server accepts it by
 * appending the marker to PONG. If both have done so, each PUBLISH ends with the marker and the value's
 * version.
 */

/** A message of the gossip protocol. */
export type GossipMessage =
  | { type: 'HELLO' | 'PING' | 'PONG' | 'INVALID'; hasVersions?: boolean }
  | { type: 'PUBLISH'; key: Buffer; value: Buffer; version: number | null }

const SIGNATURE = 0xaaa0
const VERSION = 1
const TYPES = [undefined, 'HELLO', 'PUBLISH', 'PING', 'PONG', 'INVALID'] as const
const HEADER_SIZE = 4
const MARKER = Buffer.from('czmq')
const TRAILER_SIZE = MARKER.length + 8
/** The maximum size of a key, whose length is sent in one byte. */
export const MAX_KEY_SIZE = 255
/**
 * The maximum size of a value. Gossip is meant for small values, and input from unauthenticated peers needs a
 * limit.
 */
export const MAX_VALUE_SIZE = 1 << 20
/** The size of a PUBLISH with the longest key and the largest value. */
export const MAX_MESSAGE_SIZE: number = HEADER_SIZE + MAX_KEY_SIZE + MAX_VALUE_SIZE + 9 + TRAILER_SIZE

/** Encodes a message as a frame. */
export function encodeGossip(message: GossipMessage): Buffer {
  const header = Buffer.from([SIGNATURE >> 8, SIGNATURE & 0xff, TYPES.indexOf(message.type), VERSION])
  if (message.type !== 'PUBLISH') return message.hasVersions ? Buffer.concat([header, MARKER]) : header
  const { key, value, version } = message
  const size = Buffer.alloc(4)
  size.writeUInt32BE(value.length)
  const parts = [header, Buffer.from([key.length]), key, size, value, Buffer.alloc(4)]
  return Buffer.concat(version === null ? parts : [...parts, encodeTrailer(version)])
}

function encodeTrailer(version: number): Buffer {
  const trailer = Buffer.concat([MARKER], TRAILER_SIZE)
  trailer.writeBigUInt64BE(BigInt(version), MARKER.length)
  return trailer
}

/** Decodes a frame; returns null if it is not a gossip message. */
export function decodeGossip(frame: Buffer): GossipMessage | null {
  if (frame.length < HEADER_SIZE || frame.readUInt16BE(0) !== SIGNATURE || frame[3] !== VERSION) return null
  const type = TYPES[frame[2] ?? 0]
  if (type === undefined) return null
  const body = frame.subarray(HEADER_SIZE)
  return type === 'PUBLISH' ? decodePublish(body) : { type, hasVersions: body.equals(MARKER) }
}

function decodePublish(body: Buffer): GossipMessage | null {
  const keySize = body[0] ?? 0
  const rest = body.subarray(1 + keySize)
  if (rest.length < 4) return null
  const valueSize = rest.readUInt32BE(0)
  if (rest.length < 4 + valueSize + 4) return null
  const key = body.subarray(1, 1 + keySize)
  const value = rest.subarray(4, 4 + valueSize)
  return { type: 'PUBLISH', key, value, version: decodeTrailer(rest.subarray(4 + valueSize + 4)) }
}

function decodeTrailer(trailer: Buffer): number | null {
  if (trailer.length !== TRAILER_SIZE || !trailer.subarray(0, MARKER.length).equals(MARKER)) return null
  const version = Number(trailer.readBigUInt64BE(MARKER.length))
  return Number.isSafeInteger(version) ? version : null
}
