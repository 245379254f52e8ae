/** The greeting and the commands of ZMTP 3.1 (RFC 37 of ZeroMQ) with the NULL mechanism, and the greetings of earlier versions. */

/** What a peer has sent violates ZMTP or a limit. The connection is closed. */
export class ProtocolError extends Error {
  /** `'mechanism'` if the peer uses another mechanism, such as CURVE; `'denied'` if it has rejected this end. */
  readonly kind: 'malformed' | 'mechanism' | 'denied'

  constructor(message: string, kind: ProtocolError['kind'] = 'malformed') {
    super(message)
    this.kind = kind
  }
}

/** The major versions of ZMTP: of libzmq 2, of libzmq 3, and since libzmq 4. */
export type Version = 1 | 2 | 3

/** The flags of a frame. */
export const MORE = 1
export const LONG = 2
export const COMMAND = 4

const SIGNATURE_SIZE = 10
/** The bytes of a greeting up to its major version. */
export const VERSION_SIZE = 11
const GREETING_SIZE = 64
const MECHANISM_AT = 12
const NULL_MECHANISM = 'NULL'.padEnd(20, '\0')
const LONGEST_IDENTITY = 255

/** A socket type. */
export interface Role {
  /** Its number in ZMTP 2.0. */
  readonly type: number
  /** The compatible socket types. */
  readonly peers: readonly string[]
  /** Its greeting and READY. */
  readonly opening: Buffer
}

const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1')
const withLength = (text: string): string => String.fromCharCode(text.length) + text

/** The frame of a short command. */
export function command(name: string, data: string): Buffer {
  return latin1(String.fromCharCode(COMMAND) + withLength(withLength(name) + data))
}

function openingOf(type: string): Buffer {
  // For a peer of ZMTP 1.0, the signature is a frame with an empty identity
  const greeting = `\xff\0\0\0\0\0\0\0\x01\x7f\x03\x01${NULL_MECHANISM}`.padEnd(GREETING_SIZE, '\0')
  const property = (name: string, value: string): string => `${withLength(name)}\0\0\0${withLength(value)}`
  const ready = command('READY', property('Socket-Type', type) + property('Identity', ''))
  return Buffer.concat([latin1(greeting), ready])
}

export const DEALER: Role = { type: 5, peers: ['REP', 'DEALER', 'ROUTER'], opening: openingOf('DEALER') }
export const ROUTER: Role = { type: 6, peers: ['REQ', 'DEALER', 'ROUTER'], opening: openingOf('ROUTER') }

/** A peer's greeting. */
export interface Greeting {
  version: Version
  /** In bytes; 0 if the peer begins with a frame. */
  size: number
}

/**
 * Reads the first bytes of a connection; null if more are needed.
 *
 * @throws {@link ProtocolError} for another mechanism than NULL.
 */
export function parseGreeting(bytes: Buffer): Greeting | null {
  const [first = 0xff, last = 1, major] = [bytes[0], bytes[SIGNATURE_SIZE - 1], bytes[SIGNATURE_SIZE]]
  if (first !== 0xff || (last & 1) === 0) return { version: 1, size: 0 }
  if (major === undefined || bytes.length < MECHANISM_AT) return null
  if (major < 3) return { version: major === 0 ? 1 : 2, size: MECHANISM_AT }
  if (bytes.length < GREETING_SIZE) return null
  if (bytes.toString('latin1', MECHANISM_AT, MECHANISM_AT + NULL_MECHANISM.length) !== NULL_MECHANISM)
    throw new ProtocolError('The peer uses another security mechanism', 'mechanism')
  return { version: 3, size: GREETING_SIZE }
}

/** What follows our major version for a peer before ZMTP 3.0: the socket type and an empty identity. Null if nothing does. */
export function restOfGreeting({ version, size }: Greeting, { type }: Role): Buffer | null {
  return size === MECHANISM_AT ? Buffer.of(type, version === 1 ? 1 : 0, 0) : null
}

/** @throws {@link ProtocolError} if the frame is shorter than the name. */
export function parseCommand(frame: Buffer): { name: string; data: Buffer } {
  const end = 1 + (frame[0] ?? 0)
  if (end > frame.length) throw new ProtocolError('A command is truncated')
  return { name: frame.toString('latin1', 1, end), data: frame.subarray(end) }
}

/**
 * Returns the identity and the socket type in a peer's first command.
 *
 * @throws {@link ProtocolError} unless that is the READY of a compatible socket type.
 */
export function parseReady(frame: Buffer, { peers }: Role): { identity: string; type: string | undefined } {
  const { name, data } = parseCommand(frame)
  if (name === 'ERROR') throw new ProtocolError('The peer has rejected the connection', 'denied')
  if (name !== 'READY') throw new ProtocolError('The first command is not READY')
  const properties = parseProperties(data)
  const type = properties.get('socket-type')
  // libzmq accepts a peer that names no type
  if (type !== undefined && !peers.includes(type)) throw new ProtocolError('The socket type is incompatible')
  return { identity: checkedIdentity(properties.get('identity') ?? ''), type }
}

/** @throws {@link ProtocolError} if it is too long. */
export function checkedIdentity(identity: string): string {
  if (identity.length > LONGEST_IDENTITY) throw new ProtocolError('The identity is too long')
  return identity
}

function parseProperties(data: Buffer): Map<string, string> {
  const properties = new Map<string, string>()
  for (let at = 0; at < data.length; ) {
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

/** A heartbeat of the peer. */
export interface Ping {
  /** Milliseconds within which the peer sends something else; 0 means no limit. */
  timeToLive: number
  /** What the PONG repeats. */
  context: string
}

/** @throws {@link ProtocolError} if the data of the command is too short. */
export function parsePing(data: Buffer): Ping {
  if (data.length < 2) throw new ProtocolError('A PING is truncated')
  return { timeToLive: data.readUInt16BE() * 100, context: data.toString('latin1', 2, 18) }
}
