// A program may reuse a buffer as soon as it has made a call. So a message that waits, or that may be sent again,
// needs copies of its attachments.

import type { Frame } from '../protocol/messages.ts'
import { FIRST_ATTACHMENT_INDEX } from './fragments.ts'

/** For a smaller attachment, a rare second copy costs less than an entry in a `WeakMap` for each call. */
const MIN_REMEMBERED_BYTES = 16_384

/** The large attachments that the program cannot change. An `'exclusive'` one belongs to a single message. */
const detached = new WeakMap<Uint8Array, 'exclusive' | 'shared'>()

/** The memory of large copies that were made before encoding. The encoder creates its own views of it. */
const copiedMemory = new WeakSet<ArrayBufferLike>()

/** Declares that a value is a new copy, which the program cannot change. Returns the value. */
export function markCopied<Bytes extends ArrayBufferView | ArrayBuffer>(bytes: Bytes): Bytes {
  const memory: ArrayBufferLike = ArrayBuffer.isView(bytes) ? bytes.buffer : bytes
  // A pooled buffer shares its memory with those of the program
  if (bytes.byteLength >= MIN_REMEMBERED_BYTES && bytes.byteLength === memory.byteLength)
    copiedMemory.add(memory)
  return bytes
}

/** The copies that encoding a call has made of its large attachments. Its arguments can be kept without a second. */
export class SentCopies {
  readonly #copies = new Map<ArrayBufferLike, { original: Uint8Array; copy: Uint8Array }>()

  constructor(originals: readonly Uint8Array[], copies: readonly Uint8Array[]) {
    for (const [index, original] of originals.entries()) {
      const copy = copies[index]
      if (copy && detached.get(copy) === 'exclusive') this.#copies.set(original.buffer, { original, copy })
    }
  }

  /** Returns the memory that has a copy of these bytes, if there is one. It is then no longer freed early. */
  share({ buffer, byteOffset, byteLength }: ArrayBufferView): ArrayBuffer | undefined {
    const { original, copy } = this.#copies.get(buffer) ?? {}
    if (!copy || original?.byteOffset !== byteOffset || original.byteLength !== byteLength) return undefined
    return markShared(copy).buffer as ArrayBuffer
  }
}

/**
 * Replaces a message's attachments by copies, in place, because the program may reuse them while the message
 * waits. A large one is copied only once.
 */
export function detachAttachments(frames: Frame[]): Frame[] {
  // Stream items are already copies
  if (frames[1] === 'ITEM') return frames
  for (let index = FIRST_ATTACHMENT_INDEX; index < frames.length; index++) {
    const frame = frames[index] as Frame
    if (typeof frame !== 'string') frames[index] = detach(frame)
  }
  return frames
}

/** Returns a copy of an attachment, unless the program is known to be unable to change it. */
export function detach(frame: Uint8Array): Uint8Array {
  if (frame.length < MIN_REMEMBERED_BYTES) return Buffer.from(frame)
  if (detached.has(frame) || copiedMemory.has(frame.buffer)) return frame
  // A pooled buffer could not be freed
  const copy = Buffer.allocUnsafeSlow(frame.length)
  copy.set(frame)
  detached.set(copy, 'exclusive')
  return copy
}

/** Declares that an attachment will not change, but that other code may still read it. Returns the attachment. */
export function markShared(frame: Uint8Array): Uint8Array {
  if (frame.length >= MIN_REMEMBERED_BYTES) detached.set(frame, 'shared')
  return frame
}

/**
 * Frees the exclusive copies in a message that will never be sent again. The next copy then reuses their memory.
 * Leaving them to the garbage collector doubles the CPU time of a client that sends buffers of 100 kB.
 */
export function freeCopies(frames: readonly Frame[]): void {
  for (let index = FIRST_ATTACHMENT_INDEX; index < frames.length; index++) {
    const frame = frames[index] as Uint8Array<ArrayBuffer>
    if (detached.get(frame) === 'exclusive') frame.buffer.transfer(0)
  }
}
