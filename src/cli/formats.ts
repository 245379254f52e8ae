import { isUtf8 } from 'node:buffer'
import { escapeControls } from '../../packages/shared/src/terminal.ts'
import { Failure } from './problems.ts'

/** Converts between messages and lines of input or output. */
export interface Format {
  /** Parses a line into frames. */
  decode(line: Buffer): Buffer[]
  /** Wraps arbitrary bytes in a message without parsing them. */
  wrap(bytes: Buffer): Buffer[]
  /** Formats a message, including the line ending if the format has one. */
  encode(frames: readonly Buffer[]): Buffer
}

/** The options that select the format. */
export interface FormatOptions {
  json?: boolean | undefined
  hex?: boolean | undefined
  raw?: boolean | undefined
  separator?: string | undefined
  /**
   * Whether to escape control characters, which a terminal would interpret. Default: whether stdout is a
   * terminal.
   */
  terminal?: boolean | undefined
}

/** The default separator between frames. */
const TAB = '\t'
const NEWLINE = Buffer.from('\n')
/** Matches a routing id that libzmq generated: a zero byte followed by four more bytes, in hexadecimal. */
const GENERATED_ID_PATTERN = /^0x(00[0-9a-f]{8})$/

/** Returns the format that the options select. */
export function selectFormat(options: FormatOptions, routed = false): Format {
  const format = selectCodec(options, routed)
  if (!routed) return { ...format, wrap: (bytes) => [bytes] }
  return {
    decode: (line) => requireRecipient(format.decode(line)),
    wrap: (bytes) => requireRecipient([bytes]),
    encode: format.encode,
  }
}

type LineCodec = Omit<Format, 'wrap'>

function selectCodec(options: FormatOptions, routed: boolean): LineCodec {
  const { json, hex, raw, separator, terminal = process.stdout.isTTY } = options
  if (json) return JSON_CODEC
  if (hex) return createHexCodec(separator ?? ' ')
  if (raw) return RAW_CODEC
  return routed ? createRoutedCodec(separator ?? TAB, terminal) : createTextCodec(separator, terminal)
}

/** Rejects a message with a single frame. A ROUTER would use that frame as the recipient and send nothing. */
function requireRecipient(frames: Buffer[]): Buffer[] {
  if (frames.length < 2)
    throw new Failure('the message has no recipient: its first frame must be the identity of a peer')
  return frames
}

/** Raw bytes: frames are concatenated, without separators or line endings. */
const RAW_CODEC: LineCodec = {
  decode: (line) => [line],
  encode: (frames) => Buffer.concat(frames),
}

/**
 * Plain text lines. Input is split into frames only if a separator is given. On output, the default separator
 * is a tab.
 */
function createTextCodec(separator: string | undefined, terminal: boolean): LineCodec {
  const between = Buffer.from(separator ?? TAB)
  return {
    decode: (line) => (separator === undefined ? [line] : splitFrames(line, between)),
    encode: (frames) => joinFrames(terminal ? frames.map(escapeFrame) : frames, between),
  }
}

/** Escapes the control characters in a frame, so that it is safe to print on a terminal. */
export function escapeFrame(frame: Buffer): Buffer {
  return Buffer.from(escapeControls(frame.toString()))
}

/** Text lines whose first frame is the routing id of the recipient or sender. */
function createRoutedCodec(separator: string, terminal: boolean): LineCodec {
  const { decode, encode } = createTextCodec(separator, terminal)
  return {
    decode: (line) => {
      const [peer = Buffer.alloc(0), ...frames] = decode(line)
      return [parseRoutingId(peer), ...frames]
    },
    encode: ([peer = Buffer.alloc(0), ...frames]) => encode([formatRoutingId(peer), ...frames]),
  }
}

function formatRoutingId(id: Buffer): Buffer {
  return id.length === 5 && id[0] === 0 ? Buffer.from(`0x${id.toString('hex')}`) : id
}

function parseRoutingId(name: Buffer): Buffer {
  const [, digits] = GENERATED_ID_PATTERN.exec(name.toString('latin1')) ?? []
  return digits === undefined ? name : Buffer.from(digits, 'hex')
}

function splitFrames(line: Buffer, separator: Buffer): Buffer[] {
  const frames: Buffer[] = []
  let start = 0
  for (let end = line.indexOf(separator); end !== -1; end = line.indexOf(separator, start)) {
    frames.push(line.subarray(start, end))
    start = end + separator.length
  }
  return [...frames, line.subarray(start)]
}

function joinFrames(frames: readonly Buffer[], separator: Buffer): Buffer {
  return Buffer.concat([
    ...frames.flatMap((frame, index) => (index === 0 ? [frame] : [separator, frame])),
    NEWLINE,
  ])
}

function createHexCodec(separator: string): LineCodec {
  return {
    decode: (line) => line.toString('latin1').split(separator).map(parseHex),
    encode: (frames) => Buffer.from(`${frames.map((frame) => frame.toString('hex')).join(separator)}\n`),
  }
}

function parseHex(digits: string): Buffer {
  if (!/^(?:[0-9a-f]{2})*$/i.test(digits)) throw new Failure(`not hexadecimal: ${truncate(digits)}`)
  return Buffer.from(digits, 'hex')
}

/** One JSON array of frames per line. A frame is a string, or `{"hex":"00ff"}` for binary data. */
const JSON_CODEC: LineCodec = {
  decode: (line) => {
    const value = parseJsonLine(line)
    const frames: unknown[] = Array.isArray(value) ? value : [value]
    if (frames.length === 0) throw new Failure('a message needs at least one frame: []')
    return frames.map(frameFromJson)
  },
  encode: (frames) => Buffer.from(`${escapeControls(JSON.stringify(frames.map(frameToJson)))}\n`),
}

function parseJsonLine(line: Buffer): unknown {
  if (!isUtf8(line)) throw new Failure('not UTF-8; save the input as UTF-8')
  try {
    return JSON.parse(line.toString())
  } catch {
    throw new Failure(`not JSON: ${truncate(line.toString())}`)
  }
}

function frameFromJson(value: unknown): Buffer {
  if (typeof value === 'string') return Buffer.from(value)
  if (typeof value === 'object' && value !== null && 'hex' in value && typeof value.hex === 'string')
    return parseHex(value.hex)
  throw new Failure(`a frame must be a string or {"hex":"…"}: ${truncate(JSON.stringify(value))}`)
}

/** Converts a frame to a JSON value: a string if it is valid UTF-8, otherwise `{ hex }`. */
export function frameToJson(frame: Buffer): string | { hex: string } {
  const text = frame.toString()
  return Buffer.from(text).equals(frame) ? text : { hex: frame.toString('hex') }
}

function truncate(text: string): string {
  return text.length > 60 ? `${text.slice(0, 60)}…` : text
}
