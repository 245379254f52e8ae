import { BadRequest, TooLarge } from '../common/errors.ts'
import { readSmallJson, SMALL } from './small-json.ts'

/** A frame as sockets take it. */
export type Frame = Uint8Array | string

/** What a message is about; 1.0 has CALL, OK and FAIL. */
export const COMMANDS = [
  'HELLO',
  'CALL',
  'CAST',
  'BATCH',
  'PART',
  'CANCEL',
  'NEXT',
  'ITEM',
  'END',
  'OK',
  'FAIL',
  'DROP',
  'PING',
  'BYE',
] as const
/** One of {@link COMMANDS}. */
export type Command = (typeof COMMANDS)[number]

/** The header of a message: a JSON object from a peer, so anything may be in it. */
export type Header = Record<string, unknown>

/** A message without its return address. */
export interface Packet {
  command: Command
  header: Header
  attachments: Buffer[]
}

/** How long a message has waited at its receiver, in milliseconds. */
export interface Delay {
  readonly waited: number
  /** The estimated time for the other messages that wait. */
  readonly backlog: number
  /** Set by the receiver if the message is a call that it does not make. */
  isSkipped: boolean
}

/** The version of messages that belong to a session; others are 1.0. */
export const VERSION = '2.0'
/** So many may be in one message. */
export const MOST_ATTACHMENTS = 10_000
const LARGEST_HEADER = 256 * 1024 * 1024

/** What a message takes in memory besides its frames, about. */
const OVERHEAD = 256

/** What a message takes in memory until it is sent, about. */
export function sizeOf(frames: readonly Frame[]): number {
  let bytes = OVERHEAD
  for (const each of frames) bytes += each.length
  return bytes
}

/** The frames of a message after its return address and the empty frame. */
export function pack(command: Command, header: object, attachments: readonly Uint8Array[] = []): Frame[] {
  return ['', command, JSON.stringify(header), ...attachments]
}

/**
 * {@link pack} for a header that is JSON already. Headers of calls and responses are written field by field, and their commands are recognised by
 * their bytes ({@link commandIn}): together that saves a fifth of a call.
 */
export function packText(command: Command, header: string, attachments: readonly Uint8Array[]): Frame[] {
  return attachments.length === 0 ? ['', command, header] : ['', command, header, ...attachments]
}

/** The names that were used last, as JSON has them: to make that anew takes ten times as long. */
const quotes = new Map<string, string>()
const MOST_QUOTES = 1000

/** A name as JSON. */
export function quoted(name: string): string {
  const known = quotes.get(name)
  if (known !== undefined) return known
  if (quotes.size === MOST_QUOTES) quotes.clear()
  const made = JSON.stringify(`${name}`)
  quotes.set(name, made)
  return made
}

/** Splits off the return address: all frames up to the first empty one. Null when there is none. */
export function splitAddress(frames: readonly Buffer[]): { address: Buffer[]; body: Buffer[] } | null {
  for (let index = 0; index < frames.length; index++)
    if (frames[index]?.length === 0)
      return { address: frames.slice(0, index + 1), body: frames.slice(index + 1) }
  return null
}

/** The commands by their bytes as one number. */
const byBytes = new Map(COMMANDS.map((each) => [numberOf(Buffer.from(each)), each]))

function numberOf(bytes: Buffer): number {
  let number = 0
  for (let index = 0; index < bytes.length; index++) number = number * 256 + (bytes[index] ?? 0)
  return number
}

/** The command of 2.0 that a frame has, if it has one. To make text of it first takes ten times as long. */
export function commandIn(frame: Buffer | undefined): Command | undefined {
  if (frame === undefined || frame.length > 6) return undefined
  const command = byBytes.get(numberOf(frame))
  return command?.length === frame.length ? command : undefined
}

/** The command of a message that has its return address. */
export function commandOf(frames: readonly Buffer[]): Command | undefined {
  for (let index = 0; index < frames.length; index++)
    if (frames[index]?.length === 0) return commandIn(frames[index + 1])
  return undefined
}

/**
 * The message in frames.
 *
 * @throws {@link BadRequest} or {@link TooLarge} for what no honest peer sends.
 */
export function unpack(body: Buffer[]): Packet {
  const command = commandIn(body[0])
  if (!command) throw new BadRequest(`Unknown command: ${String(body[0]).slice(0, 40)}`)
  const attachments = body.length > 2 ? body.slice(2) : []
  if (attachments.length > MOST_ATTACHMENTS)
    throw new TooLarge(`More than ${MOST_ATTACHMENTS} attachments in one message`)
  // HELLO is too rare for V8 to optimise our reader, and its session id would displace a known string
  return { command, header: parseHeader(body[1], command === 'HELLO' ? 0 : SMALL), attachments }
}

/** @throws {@link BadRequest} for what is no JSON object in UTF-8. */
export function parseHeader(json: Buffer | undefined, small: number = SMALL): Header {
  const header = parseJson(json, 'header', small)
  if (typeof header !== 'object' || header === null || Array.isArray(header))
    throw new BadRequest('The header is not a JSON object')
  return header as Header
}

/** {@link parseHeader}, but empty for what is not a header. */
export function headerOrEmpty(json: Buffer | undefined): Header {
  try {
    return parseHeader(json)
  } catch {
    return {}
  }
}

/**
 * @param small - Up to this many bytes are read by {@link readSmallJson}.
 * @throws {@link BadRequest} for what is no JSON in UTF-8, {@link TooLarge}; `what` is its name in the message.
 */
export function parseJson(json: Buffer | undefined, what: string, small: number = SMALL): unknown {
  if (json === undefined) throw new BadRequest(`A ${what} is missing`)
  if (json.length > LARGEST_HEADER) throw new TooLarge(`The ${what} has more than ${LARGEST_HEADER} bytes`)
  const value = json.length <= small ? readSmallJson(json) : undefined
  if (value !== undefined) return value
  try {
    return JSON.parse(textOf(json))
  } catch (cause) {
    throw new BadRequest(`The ${what} is not JSON in UTF-8`, { cause })
  }
}

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/** Only text with a replacement character can have been malformed; asking the decoder always takes three times as long. */
function textOf(json: Buffer): string {
  const text = json.toString()
  return text.includes('\ufffd') ? utf8.decode(json) : text
}

/** A request of ZeroJSON 1.0. */
export interface Request10 {
  interface: string
  method: string
  args: unknown
  sessionId: string | undefined
  extensions: Header | undefined
  attachment: Buffer | undefined
}

/**
 * The request that an old peer has sent.
 *
 * @throws {@link BadRequest} with the words that the protocol has for it.
 */
export function request10(body: readonly Buffer[]): Request10 {
  if (body.length < 2 || body.length > 3) throw new BadRequest(`Expected 2-3 parts, got ${body.length}`)
  const [command, json, attachment] = body
  if (String(command) !== 'CALL') throw new BadRequest(`Unknown command: ${command}`)
  const header = parseHeader(json)
  return {
    interface: field(header, 'interface'),
    method: field(header, 'method'),
    args: header.args,
    sessionId: typeof header.session_id === 'string' ? header.session_id : undefined,
    extensions: extensionsOf(header),
    attachment,
  }
}

function field(header: Header, name: string): string {
  const value = header[name]
  if (value === undefined || value === null || value === '') throw new BadRequest(`Field ${name} is required`)
  if (typeof value !== 'string') throw new BadRequest(`Field ${name} must be a string`)
  return value
}

function extensionsOf({ extensions }: Header): Header | undefined {
  return typeof extensions === 'object' && extensions !== null ? (extensions as Header) : undefined
}

/** The answer to an old peer: `code` first, as it always was. */
export function reply10(header: object, attachment?: Uint8Array): Frame[] {
  return ['OK', JSON.stringify(header), ...(attachment ? [attachment] : [])]
}

/** How a connection sends; false when there is none. */
export type Send = (frames: Frame[]) => boolean

/** A message with its return address. */
export function addressed(address: readonly Buffer[], frames: readonly Frame[]): (Buffer | Frame)[] {
  const [first] = address
  return first && address.length === 2 ? [first, ...frames] : [...address.slice(0, -1), ...frames]
}
