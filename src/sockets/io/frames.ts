// Converts outgoing values into frames.

import { types } from 'node:util'
import { refuseDetached, sizeOf } from '../../common/arguments.ts'
import { invalidType } from '../../common/errors.ts'
import { MAX_PARTS } from '../../event-loop/index.ts'

/**
 * A value that can be sent as a frame. A string is sent as UTF-8, a number as decimal text, and `null` as an
 * empty frame.
 */
export type MessageLike = ArrayBufferView | ArrayBuffer | SharedArrayBuffer | string | number | null

/** The content of a frame, after a `MessageLike` has been validated and converted. */
export type Frame = Uint8Array | string

/** Returns the size of a frame in bytes, or in characters for a string. */
export function lengthOf(frame: Frame): number {
  return typeof frame === 'string' ? frame.length : sizeOf(frame)
}

export const EMPTY_FRAME: Uint8Array = new Uint8Array(0)

export function frameOf(value: MessageLike | undefined, index = -1): Frame {
  if (typeof value === 'string') return value
  if (types.isUint8Array(value)) return refuseDetached('message', value)
  if (typeof value === 'number') return String(value)
  if (value === null) return EMPTY_FRAME
  if (types.isAnyArrayBuffer(value)) return new Uint8Array(value)
  if (ArrayBuffer.isView(value)) return new Uint8Array(value.buffer, value.byteOffset, value.byteLength)
  throw invalidFrameError(index < 0 ? 'message' : `message[${index}]`, value)
}

function invalidFrameError(name: string, value: unknown): TypeError {
  const isSingle = name === 'message'
  const expected = isSingle
    ? 'a string, a number, null, a buffer or an array of these'
    : 'a string, a number, null or a buffer'
  return invalidType(name, `${expected}; sendJson sends other values`, value)
}

/**
 * Converts and checks all frames of a message, so that an invalid frame is found before any is sent. The
 * array is read by index, because the caller may have overridden its methods.
 */
export function framesOf(message: readonly (MessageLike | undefined)[]): Frame[] {
  const frames: Frame[] = new Array(Math.min(message.length, MAX_PARTS))
  for (let index = 0; index < frames.length || index < message.length; index++)
    frames[index] = frameOf(message[index], index)
  return frames
}

/** Copies a message for the queue, because the caller may reuse its memory. */
export function copyMessage(message: MessageLike | MessageLike[]): Frame[] {
  return copyFrames(Array.isArray(message) ? framesOf(message) : frameOf(message))
}

export function copyFrames(frames: Frame | Frame[]): Frame[] {
  const all = Array.isArray(frames) ? frames : [frames]
  return all.map((each) => (typeof each === 'string' ? each : copyOf(each)))
}

/**
 * Copies a view with the Uint8Array constructor, which runs none of the view's getters. An empty view is not
 * passed to the constructor, which would throw if the view is detached.
 */
function copyOf(view: Uint8Array): Uint8Array {
  return sizeOf(view) === 0 ? EMPTY_FRAME : new Uint8Array(view)
}
