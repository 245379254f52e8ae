/**
 * Chunks are resizable buffers in C memory. Use them with CZMQ functions that take or return one; otherwise
 * prefer `Buffer`.
 *
 * @example
 * ```ts
 * const chunk = zchunk.new(16)
 * zchunk.append(chunk, 'hello')
 * zchunk.data(chunk) // <Buffer 68 65 6c 6c 6f>
 * zchunk.destroy(chunk)
 * ```
 *
 * @module
 */
import { hash } from 'node:crypto'
import { bytesOrText, integer, plainView, sizeOf, utf8 } from '../common/arguments.ts'
import { checkSize } from '../common/c-arguments.ts'
import { outOfRange } from '../common/errors.ts'
import { describeContent, readContent as frameContent } from '../handles/frame-content.ts'
import { adopt, destroyHandle, isHandle, markTaken, pointerOf } from '../handles/handle.ts'
import { type Zframe, zframeKind } from '../handles/message-kinds.ts'
import { C } from '../raw/index.ts'
import { cast } from '../raw/types.ts'
import { newFrame } from '../zframe/content.ts'
import { checkOutput, log, type Output } from '../zframe/print.ts'
import { consumedBytes, resetConsumed } from './consumed.ts'
import { MAX_CHUNK_BYTES, newChunk, pointer, readContent, setCapacity } from './content.ts'
import { type Zchunk, zchunkKind } from './kind.ts'

export { consume, exhausted } from './consumed.ts'
export { read, slurp, write } from './file.ts'
export type { Zchunk } from './kind.ts'
export { create as new }

/**
 * Creates a chunk with a copy of `data`, or an empty chunk if `data` is a number. The caller owns the result.
 *
 * C: `zchunk_new`
 * @param data - Bytes, a string that is encoded as UTF-8, or a capacity of at most 2147483647 bytes.
 * @throws {@link CzmqError} `ENOMEM`.
 */
function create(data?: Uint8Array | string | number): Zchunk
function create(data: Uint8Array | string | number = 0, ...extra: unknown[]): Zchunk {
  checkSize('zchunk.new(data)', data, extra)
  if (typeof data === 'number') return newChunk(Buffer.alloc(0), integer('data', data, 0, MAX_CHUNK_BYTES))
  return newChunk(checkData('data', data))
}

/** Checks data for a chunk, and returns a plain view whose properties the caller cannot override. */
function checkData(name: string, value: Uint8Array | string): Uint8Array {
  const bytes = bytesOrText(name, value)
  const size = sizeOf(bytes)
  if (size > MAX_CHUNK_BYTES) throw outOfRange(`${name}'s size`, `at most ${MAX_CHUNK_BYTES}`, size)
  return plainView(bytes)
}

/**
 * Destroys a chunk. Further calls do nothing.
 *
 * C: `zchunk_destroy`
 */
export function destroy(self: Zchunk | null): void {
  destroyHandle(zchunkKind, self)
}

/**
 * Sets the capacity of a chunk to `size` bytes, and discards its content.
 *
 * C: `zchunk_resize`
 * @param size - 0 to 2147483647.
 * @throws {@link CzmqError} `ENOMEM`.
 */
export function resize(self: Zchunk, size: number): void {
  pointer(self)
  setCapacity(self, integer('size', size, 0, MAX_CHUNK_BYTES))
  resetConsumed(self)
}

/**
 * Returns the number of bytes in a chunk.
 *
 * C: `zchunk_size`
 */
export function size(self: Zchunk): number {
  return C.zchunk_size(pointer(self))
}

/**
 * Returns the capacity of a chunk in bytes.
 *
 * C: `zchunk_max_size`
 */
export function maxSize(self: Zchunk): number {
  return C.zchunk_max_size(pointer(self))
}

/**
 * Returns a copy of a chunk's content.
 *
 * C: `zchunk_data`
 */
export function data(self: Zchunk): Buffer {
  return readContent(pointer(self))
}

/**
 * Replaces the content with as much of `data` as fits, and returns the new size.
 *
 * C: `zchunk_set`
 * @param data - Bytes, or a string that is encoded as UTF-8.
 */
export function set(self: Zchunk, data: Uint8Array | string): number
export function set(self: Zchunk, data: Uint8Array | string, ...extra: unknown[]): number {
  checkSize('zchunk.set(chunk, data)', data, extra)
  const chunk = pointer(self)
  const bytes = checkData('data', data)
  resetConsumed(self)
  return C.zchunk_set(chunk, bytes.length === 0 ? null : bytes, sizeOf(bytes))
}

/**
 * Replaces the content with `size` copies of a byte, or as many as fit, and returns the new size.
 *
 * C: `zchunk_fill`
 * @param filler - The byte, 0 to 255.
 */
export function fill(self: Zchunk, filler: number, size: number): number {
  const chunk = pointer(self)
  const byte = integer('filler', filler, 0, 255)
  const times = integer('size', size, 0, MAX_CHUNK_BYTES)
  resetConsumed(self)
  return C.zchunk_fill(chunk, byte, times)
}

/**
 * Appends as much of `data` as fits, and returns the new size.
 *
 * C: `zchunk_append`
 * @param data - Bytes, or a string that is encoded as UTF-8.
 */
export function append(self: Zchunk, data: Uint8Array | string): number
export function append(self: Zchunk, data: Uint8Array | string, ...extra: unknown[]): number {
  checkSize('zchunk.append(chunk, data)', data, extra)
  const chunk = pointer(self)
  const bytes = checkData('data', data)
  return sizeOf(bytes) === 0 ? C.zchunk_size(chunk) : C.zchunk_append(chunk, bytes, sizeOf(bytes))
}

/**
 * Appends all of `data`, and returns the new size. If it does not fit, the chunk grows to twice the size
 * needed.
 *
 * C: `zchunk_extend`
 * @param data - Bytes, or a string that is encoded as UTF-8.
 * @throws RangeError `ERR_OUT_OF_RANGE` when the chunk would have more than 2147483647 bytes;
 *   {@link CzmqError} `ENOMEM`.
 */
export function extend(self: Zchunk, data: Uint8Array | string): number
export function extend(self: Zchunk, data: Uint8Array | string, ...extra: unknown[]): number {
  checkSize('zchunk.extend(chunk, data)', data, extra)
  const chunk = pointer(self)
  const bytes = checkData('data', data)
  const added = sizeOf(bytes)
  const total = C.zchunk_size(chunk) + added
  if (total > MAX_CHUNK_BYTES)
    throw outOfRange('data', `small enough to keep the chunk within ${MAX_CHUNK_BYTES} bytes`, added)
  if (total <= C.zchunk_max_size(chunk)) return append(self, data)
  const before = readContent(chunk)
  setCapacity(self, 2 * total)
  if (before.length > 0) C.zchunk_set(chunk, before, before.length)
  return C.zchunk_append(chunk, bytes, added)
}

/**
 * Copies a chunk, keeping its capacity. The caller owns the result.
 *
 * C: `zchunk_dup`
 * @throws {@link CzmqError} `ENOMEM`.
 */
export function dup(self: Zchunk): Zchunk {
  const chunk = pointer(self)
  const copy = newChunk(readContent(chunk), C.zchunk_max_size(chunk))
  consumedBytes(copy, consumedBytes(self))
  return copy
}

/**
 * Returns the content as upper-case hexadecimal digits.
 *
 * C: `zchunk_strhex`
 */
export function strhex(self: Zchunk): string {
  return data(self).toString('hex').toUpperCase()
}

/**
 * Returns the content as a string. Invalid UTF-8 becomes U+FFFD, and NUL characters are kept.
 *
 * C: `zchunk_strdup`
 */
export function strdup(self: Zchunk): string {
  return data(self).toString()
}

/**
 * Whether the content equals `string` encoded as UTF-8.
 *
 * C: `zchunk_streq`
 */
export function streq(self: Zchunk, string: string): boolean {
  const chunk = pointer(self)
  const expected = utf8('string', string)
  return C.zchunk_size(chunk) === expected.length && readContent(chunk).equals(expected)
}

/**
 * Returns the SHA-1 of the content, as 40 upper-case hexadecimal digits.
 *
 * C: `zchunk_digest`
 */
export function digest(self: Zchunk): string {
  return hash('sha1', data(self)).toUpperCase()
}

/**
 * Copies the content into a new frame. The caller owns the result.
 *
 * C: `zchunk_pack`
 * @throws {@link CzmqError} `ENOMEM`.
 */
export function pack(self: Zchunk): Zframe {
  return adopt(zframeKind, newFrame(data(self)))
}

/**
 * Converts a chunk to a frame. Takes ownership of the chunk, unless the call throws. The caller owns the
 * result.
 *
 * C: `zchunk_packx`
 * @throws {@link CzmqError} `ENOMEM`.
 */
export function packx(self: Zchunk): Zframe {
  const chunk = pointer(self)
  const frame = pack(self)
  markTaken(self)
  C.zchunk_destroy([chunk])
  return frame
}

/**
 * Copies the content of a frame into a new chunk. Borrows the frame. The caller owns the result.
 *
 * C: `zchunk_unpack`
 * @throws {@link CzmqError} `ENOMEM`.
 */
export function unpack(frame: Zframe): Zchunk {
  return newChunk(frameContent(cast<'zframe_t'>(pointerOf(zframeKind, frame, 'frame'))))
}

/**
 * Writes a chunk to CZMQ's log: its size in brackets, then at most 70 characters of content. Content that is
 * not printable ASCII is shown in hexadecimal.
 *
 * C: `zchunk_print`
 */
export function print(self: Zchunk): void {
  log(describeContent(data(self)))
}

/**
 * Writes a chunk to `file` as {@link print} does, as one line.
 *
 * C: `zchunk_fprint`
 * @param file - A stream, for example `process.stderr`.
 */
export function fprint(self: Zchunk, file: Output): void {
  const line = describeContent(data(self))
  checkOutput(file).write(`${line}\n`)
}

/**
 * Whether a value is a chunk that was neither destroyed nor taken.
 *
 * C: `zchunk_is`
 */
export function is(value: unknown): boolean {
  return isHandle(zchunkKind, value) && !value.destroyed
}
