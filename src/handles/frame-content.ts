// Reads and formats the content of frames and messages, for their handles and their namespaces.

import { inspect } from 'node:util'
import { copyBytes } from '../raw/binding/memory.ts'
import { C } from '../raw/index.ts'
import type { Pointer } from '../raw/types.ts'

type Frame = Pointer<'zframe_t'>
type Message = Pointer<'zmsg_t'>

/** The maximum number of bytes to show, as text and as hexadecimal. */
const MAX_TEXT_BYTES = 70
const MAX_BINARY_BYTES = 35
/** The maximum number of frames to show, as for the items of an array. */
const MAX_INSPECTED_FRAMES = 100

/** Returns a copy of a frame's content. */
export function readContent(frame: Frame): Buffer {
  const size = C.zframe_size(frame)
  const data = C.zframe_data(frame)
  return size === 0 || data === null ? Buffer.alloc(0) : copyBytes(data, size)
}

/** Returns the frames of a message in order. Leaves the cursor after the last frame. */
export function listFrames(message: Message): Frame[] {
  const found: Frame[] = []
  for (let frame = C.zmsg_first(message); frame !== null; frame = C.zmsg_next(message)) found.push(frame)
  return found
}

/** The start of a frame's content. */
interface Excerpt {
  /** The characters, or hexadecimal digits if the content is not printable ASCII. */
  readonly text: string
  readonly isBinary: boolean
  readonly isComplete: boolean
}

function takeExcerpt(content: Buffer): Excerpt {
  const isBinary = content.some((byte) => byte < 9 || byte > 127)
  const shown = content.subarray(0, isBinary ? MAX_BINARY_BYTES : MAX_TEXT_BYTES)
  const text = isBinary ? shown.toString('hex').toUpperCase() : shown.toString('latin1')
  return { text, isBinary, isComplete: shown.length === content.length }
}

/** Formats a frame as CZMQ's print functions do. */
export function describeFrame(frame: Frame): string {
  return describeContent(readContent(frame))
}

/** Like {@link describeFrame}, but for a Buffer. */
export function describeContent(content: Buffer): string {
  const { text, isComplete } = takeExcerpt(content)
  return `[${String(content.length).padStart(3, '0')}] ${text}${isComplete ? '' : '...'}`
}

/**
 * Formats a frame for `console.log`, with the excerpt of {@link describeFrame}: `'echo'` or `<00800041A7>`.
 * Control characters are escaped, because a peer has chosen them.
 */
export function inspectFrame(frame: Frame): string {
  const content = readContent(frame)
  const { text, isBinary, isComplete } = takeExcerpt(content)
  const shown = isBinary ? `<${text}>` : inspect(text, { breakLength: Number.POSITIVE_INFINITY })
  return isComplete ? shown : `${shown}... (${content.length} bytes)`
}

/** Formats a message for `console.log`: `['MDPC01', 'echo']`. */
export function inspectMessage(message: Message): string {
  const frames = listFramesKeepingCursor(message)
  const shown = frames.slice(0, MAX_INSPECTED_FRAMES).map(inspectFrame)
  if (frames.length > shown.length) shown.push(`... ${frames.length - shown.length} more`)
  return `[${shown.join(', ')}]`
}

/** CZMQ cannot read or set the cursor, but the next frame shows where it is. */
function listFramesKeepingCursor(message: Message): Frame[] {
  const next = C.zmsg_next(message)
  const frames = listFrames(message)
  const visited = next === null ? frames.length : frames.indexOf(next)
  for (let count = 0; count < visited; count++) C.zmsg_next(message)
  return frames
}
