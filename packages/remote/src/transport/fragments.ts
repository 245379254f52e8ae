/** How a message is split into parts, and which messages may overtake it. */

import { type Frame, pack } from '../protocol/messages.ts'
import type { LineSpeed } from './line-speed.ts'

/** In a message: the delimiter, the command, the header, then attachments. */
const HEADER = 2
const FIRST = 3

/** Whether a frame of a message has more than so many bytes. */
export function hasLarger(frames: readonly Frame[], most: number): boolean {
  for (let index = HEADER; index < frames.length; index++)
    if ((frames[index] as Frame).length > most) return true
  return false
}

/** The messages that a message with large frames becomes: their parts, then the rest of it. */
export function* split(
  frames: readonly Frame[],
  line: Pick<LineSpeed, 'frame' | 'part'>,
): Generator<Frame[]> {
  const rest = [...frames]
  const most = line.frame
  // Who waits for the answer learns that it is on its way
  const answers = frames[1] === 'OK' ? { answers: Number(idIn(frames)) } : {}
  /** Which attachments; -1 is the header. */
  const large: number[] = []
  for (const [index, frame] of frames.entries()) {
    if (frame.length <= most) continue
    const bytes = typeof frame === 'string' ? Buffer.from(frame) : frame
    for (let at = 0; at < bytes.length; ) {
      const header = { first: large.length === 0 && at === 0, at, size: bytes.length, ...answers }
      const part = bytes.subarray(at, at + line.part)
      at += part.length
      yield pack('PART', header, [part])
    }
    large.push(index - FIRST)
    rest[index] = ''
  }
  const json = String(frames[HEADER])
  // Who refuses the message, or passes it over, needs its id
  const short = large[0] === -1 ? `{"id":${idIn(frames)}}` : json
  rest[HEADER] = `${short.slice(0, -1)},"parts":${JSON.stringify(large)}}`
  yield rest
}

const beginning = (frames: readonly Frame[]): string => String(frames[HEADER]).slice(0, 64)

export function idIn(frames: readonly Frame[]): string {
  return /^\{"id":(\d+)/.exec(beginning(frames))?.[1] ?? 'null'
}

/** What others know a message by that must not come before it; undefined when there are none. */
export function nameOf(frames: readonly Frame[]): string | undefined {
  const [, command] = frames
  if (command === 'ITEM') return `stream ${idIn(frames)}`
  return command === 'CALL' || command === 'BATCH' ? `call ${idIn(frames)}` : undefined
}

/** The {@link nameOf} what a message must not come before: a stream's items, the call whose result it calls, or which it gives up. */
export function predecessorOf(frames: readonly Frame[]): string {
  const [, command] = frames
  if (command === 'ITEM' || command === 'END') return `stream ${idIn(frames)}`
  if (command === 'CANCEL') return `call ${idIn(frames)}`
  return `call ${/^\{(?:"id":\d+,)?"on":(\d+)/.exec(beginning(frames))?.[1]}`
}

/**
 * Whether all that is sent after a message has to come after it. Nobody need wait for what goes one way, nor for what functions and objects by
 * reference are told, so its order is all that there is. Who calls an interface has an answer to wait for.
 */
export function keepsOrder(frames: readonly Frame[]): boolean {
  const [, command] = frames
  if (command === 'CALL') return !/^\{"id":\d+,"interface":/.test(beginning(frames))
  return command === 'CAST' || command === 'BATCH'
}

/** Whether a message says something of all that was sent before: that it was read, or that references in it are the last. */
export function isLast(frames: readonly Frame[]): boolean {
  const [, command] = frames
  return command === 'DROP' || (command === 'PING' && beginning(frames).includes('"last":true'))
}

/**
 * Whether the sender of a message does not learn when it was sent, so its large frames are copied before: a method may change the buffer that it
 * returned. The arguments of a call are not copied, because their caller learns it when the call is settled. Items of streams are copies already.
 */
export function isUntold([, command]: readonly Frame[]): boolean {
  return command === 'OK' || command === 'CAST'
}
