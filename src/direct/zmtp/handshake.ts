/**
 * The greeting and the commands of ZMTP 3.1 (RFC 37 of ZeroMQ) with the NULL mechanism, and the greetings of
 * earlier versions.
 */

/** The error for input that violates ZMTP or a limit. It closes the connection. */
export class ProtocolError extends Error {
  /**
   * `'mechanism'` if the peer uses another mechanism, such as CURVE; `'denied'` if it has rejected the
   * connection.
   */
  readonly kind: 'malformed' | 'mechanism' | 'denied'

  constructor(message: string, kind: ProtocolError['kind'] = 'malformed') {
    super(message)
    this.kind = kind
  }
}

/** The major version of ZMTP: 1 for libzmq 2, 2 for libzmq 3, and 3 for libzmq 4 and later. */
export type Version = 1 | 2 | 3

/** The flags of a frame. */
export const FLAG_MORE = 1
export const FLAG_LONG = 2
export const FLAG_COMMAND = 4

const SIGNATURE_SIZE = 10
/** The size of a greeting up to and including the major version. */
export const VERSION_SIZE = 11
const GREETING_SIZE = 64
const MECHANISM_OFFSET = 12
const NULL_MECHANISM = 'NULL'.padEnd(20, '\0')
const MAX_IDENTITY_BYTES = 255

/** A socket type. */
export interface Role {
  /** The type's number in ZMTP 2.0. */
  readonly type: number
  /** The compatible socket types. */
  readonly peers: readonly string[]
  /** The encoded greeting and READY command. */
  readonly opening: Buffer
}

const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1')
const withLength = (text: string): string => String.fromCharCode(text.length) + text

/** Encodes a short command as a frame. */
export function encodeCommand(name: string, data: string): Buffer {
  return latin1(String.fromCharCode(FLAG_COMMAND) + withLength(withLength(name) + data))
}

function encodeOpening(type: string): Buffer {
  // A ZMTP 1.0 peer reads the signature as a frame with an empty identity
  const greeting = `\xff\0\0\0\0\0\0\0\x01\x7f\x03\x01${NULL_MECHANISM}`.padEnd(GREETING_SIZE, '\0')
  const property = (name: string, value: string): string => `${withLength(name)}\0\0\0${withLength(value)}`
  const ready = encodeCommand('READY', property('Socket-Type', type) + property('Identity', ''))
  return Buffer.concat([latin1(greeting), ready])
}

export const DEALER: Role = { type: 5, peers: ['REP', 'DEALER', 'ROUTER'], opening: encodeOpening('DEALER') }
export const ROUTER: Role = { type: 6, peers: ['REQ', 'DEALER', 'ROUTER'], opening: encodeOpening('ROUTER') }

/** A peer's greeting. */
export interface Greeting {
  version: Version
  /** The size in bytes; 0 if the peer starts with a frame instead of a greeting. */
  size: number
}

/**
 * Parses the first bytes of a connection. Returns null if more bytes are needed.
 *
 * @throws {@link ProtocolError} if the mechanism is not NULL.
 */
export function parseGreeting(bytes: Buffer): Greeting | null {
  const first = bytes[0] ?? 0xff
  const last = bytes[SIGNATURE_SIZE - 1] ?? 1
  const major = bytes[SIGNATURE_SIZE]
  if (first !== 0xff || (last & 1) === 0) return { version: 1, size: 0 }
  if (major === undefined || bytes.length < MECHANISM_OFFSET) return null
  if (major < 3) return { version: major === 0 ? 1 : 2, size: MECHANISM_OFFSET }
  if (bytes.length < GREETING_SIZE) return null
  if (bytes.toString('latin1', MECHANISM_OFFSET, MECHANISM_OFFSET + NULL_MECHANISM.length) !== NULL_MECHANISM)
    throw new ProtocolError('The peer uses another security mechanism', 'mechanism')
  return { version: 3, size: GREETING_SIZE }
}

/**
 * Returns the bytes that a peer older than ZMTP 3.0 expects after our major version: the socket type and an
 * empty identity. Returns null if the peer expects no such bytes.
 */
export function restOfGreeting({ version, size }: Greeting, { type }: Role): Buffer | null {
  return size === MECHANISM_OFFSET ? Buffer.of(type, version === 1 ? 1 : 0, 0) : null
}

/**
 * Splits a command frame into name and data.
 *
 * @throws {@link ProtocolError} if the frame is shorter than the name.
 */
export function parseCommand(frame: Buffer): { name: string; data: Buffer } {
  const end = 1 + (frame[0] ?? 0)
  if (end > frame.length) throw new ProtocolError('A command is truncated')
  return { name: frame.toString('latin1', 1, end), data: frame.subarray(end) }
}

/**
 * Returns the identity and the socket type in a peer's first command.
 *
 * @throws {@link ProtocolError} unless the command is a READY from a compatible socket type.
 */
export function parseReady(frame: Buffer, { peers }: Role): { identity: string; type: string | undefined } {
  const { name, data } = parseCommand(frame)
  if (name === 'ERROR') throw new ProtocolError('The peer has rejected the connection', 'denied')
  if (name !== 'READY') throw new ProtocolError('The first command is not READY')
  const properties = parseProperties(data)
  const type = properties.get('socket-type')
  // libzmq accepts a peer that sends no socket type
  if (type !== undefined && !peers.includes(type)) throw new ProtocolError('The socket type is incompatible')
  return { identity: checkIdentity(properties.get('identity') ?? ''), type }
}

/**
 * Checks the length of a peer's identity.
 *
 * @throws {@link ProtocolError} if the identity is too long.
 */
export function checkIdentity(identity: string): string {
  if (identity.length > MAX_IDENTITY_BYTES) throw new ProtocolError('The identity is too long')
  return identity
}

function parseProperties(data: Buffer): Map<string, string> {
  const properties = new Map<string, string>()
  for (let at = 0; at < data.length;) {
    const nameEnd = at + 1 + (data[at] ?? 0)
    const start = nameEnd + 4
    const end = start > data.length ? start : start + data.readUInt32BE(nameEnd)
    if (end > data.length) throw new ProtocolError('A property is truncated')
    properties.set(
      data.toString('latin1', at + 1, nameEnd).toLowerCase(),
      data.toString('latin1', start, end),
    )
    at = end
  }
  return properties
}

/** A heartbeat from the peer. */
export interface Ping {
  /** The time in milliseconds within which the peer promises to send more; 0 means no limit. */
  timeToLive: number
  /** The data that the PONG must echo. */
  context: string
}

/**
 * Parses the data of a PING command.
 *
 * @throws {@link ProtocolError} if the data is too short.
 */
export function parsePing(data: Buffer): Ping {
  if (data.length < 2) throw new ProtocolError('A PING is truncated')
  return { timeToLive: data.readUInt16BE() * 100, context: data.toString('latin1', 2, 18) }
}
