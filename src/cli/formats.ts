import { isUtf8 } from 'node:buffer'
import { escapeControls } from '../common/text.ts'
import { Failure } from './problems.ts'

/** Converts between messages and lines of input or output. */
export interface Format {
  /** Parses a line into frames. */
  decode(line: Buffer): Buffer[]
  /** Wraps arbitrary bytes in a message without parsing them. */
  whole(bytes: Buffer): Buffer[]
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
const END = Buffer.from('\n')
/** Matches a routing id that libzmq generated: a zero byte followed by four more bytes, in hexadecimal. */
const NAMELESS = /^0x(00[0-9a-f]{8})$/

/** Returns the format that the options select. */
export function formatOf(options: FormatOptions, routed = false): Format {
  const format = writingOf(options, routed)
  if (!routed) return { ...format, whole: (bytes) => [bytes] }
  return {
    decode: (line) => withReceiver(format.decode(line)),
    whole: (bytes) => withReceiver([bytes]),
    encode: format.encode,
  }
}

type Writing = Omit<Format, 'whole'>

function writingOf(options: FormatOptions, routed: boolean): Writing {
  const { json, hex, raw, separator, terminal = process.stdout.isTTY } = options
  if (json) return JSON_LINES
  if (hex) return hexLines(separator ?? ' ')
  if (raw) return RAW
  return routed ? routedLines(separator ?? TAB, terminal) : textLines(separator, terminal)
}

/** Rejects a message with a single frame. A ROUTER would use that frame as the recipient and send nothing. */
function withReceiver(frames: Buffer[]): Buffer[] {
  if (frames.length < 2)
    throw new Failure('a message without a receiver: its first frame must be the identity of a peer')
  return frames
}

/** Raw bytes: frames are concatenated, without separators or line endings. */
const RAW: Writing = {
  decode: (line) => [line],
  encode: (frames) => Buffer.concat(frames),
}

/**
 * Plain text lines. Input is split into frames only if a separator is given. On output, the default separator
 * is a tab.
 */
function textLines(separator: string | undefined, terminal: boolean): Writing {
  const between = Buffer.from(separator ?? TAB)
  return {
    decode: (line) => (separator === undefined ? [line] : divided(line, between)),
    encode: (frames) => joined(terminal ? frames.map(visible) : frames, between),
  }
}

/** Escapes the control characters in a frame, so that it is safe to print on a terminal. */
export function visible(frame: Buffer): Buffer {
  return Buffer.from(escapeControls(frame.toString()))
}

/** Text lines whose first frame is the routing id of the recipient or sender. */
function routedLines(separator: string, terminal: boolean): Writing {
  const { decode, encode } = textLines(separator, terminal)
  return {
    decode: (line) => {
      const [peer = Buffer.alloc(0), ...frames] = decode(line)
      return [peerOf(peer), ...frames]
    },
    encode: ([peer = Buffer.alloc(0), ...frames]) => encode([namedPeer(peer), ...frames]),
  }
}

function namedPeer(id: Buffer): Buffer {
  return id.length === 5 && id[0] === 0 ? Buffer.from(`0x${id.toString('hex')}`) : id
}

function peerOf(name: Buffer): Buffer {
  const [, digits] = NAMELESS.exec(name.toString('latin1')) ?? []
  return digits === undefined ? name : Buffer.from(digits, 'hex')
}

function divided(line: Buffer, separator: Buffer): Buffer[] {
  const frames: Buffer[] = []
  let start = 0
  for (let end = line.indexOf(separator); end !== -1; end = line.indexOf(separator, start)) {
    frames.push(line.subarray(start, end))
    start = end + separator.length
  }
  return [...frames, line.subarray(start)]
}

function joined(frames: readonly Buffer[], separator: Buffer): Buffer {
  return Buffer.concat([
    ...frames.flatMap((frame, index) => (index === 0 ? [frame] : [separator, frame])),
    END,
  ])
}

function hexLines(separator: string): Writing {
  return {
    decode: (line) => line.toString('latin1').split(separator).map(hexBytes),
    encode: (frames) => Buffer.from(`${frames.map((frame) => frame.toString('hex')).join(separator)}\n`),
  }
}

function hexBytes(digits: string): Buffer {
  if (!/^(?:[0-9a-f]{2})*$/i.test(digits)) throw new Failure(`not hexadecimal: ${excerpt(digits)}`)
  return Buffer.from(digits, 'hex')
}

/** One JSON array of frames per line. A frame is a string, or `{"hex":"00ff"}` for binary data. */
const JSON_LINES: Writing = {
  decode: (line) => {
    const value = parsed(line)
    const frames: unknown[] = Array.isArray(value) ? value : [value]
    if (frames.length === 0) throw new Failure('a message without frames: []')
    return frames.map(jsonBytes)
  },
  encode: (frames) => Buffer.from(`${escapeControls(JSON.stringify(frames.map(jsonFrame)))}\n`),
}

function parsed(line: Buffer): unknown {
  if (!isUtf8(line)) throw new Failure('not UTF-8; save the input as UTF-8')
  try {
    return JSON.parse(line.toString())
  } catch {
    throw new Failure(`not JSON: ${excerpt(line.toString())}`)
  }
}

function jsonBytes(value: unknown): Buffer {
  if (typeof value === 'string') return Buffer.from(value)
  if (typeof value === 'object' && value !== null && 'hex' in value && typeof value.hex === 'string')
    return hexBytes(value.hex)
  throw new Failure(`a frame is text or {"hex":"…"}: ${excerpt(JSON.stringify(value))}`)
}

/** Converts a frame to a JSON value: a string if it is valid UTF-8, otherwise `{ hex }`. */
export function jsonFrame(frame: Buffer): string | { hex: string } {
  const text = frame.toString()
  return Buffer.from(text).equals(frame) ? text : { hex: frame.toString('hex') }
}

function excerpt(text: string): string {
  return text.length > 60 ? `${text.slice(0, 60)}…` : text
}
