import { invalidValue } from '../common/errors.ts'
import { C } from '../raw/index.ts'
import { pointer, readContent } from './content.ts'
import type { Zchunk } from './kind.ts'

/**
 * The number of consumed bytes of each chunk. C does not reset its own counter when the content changes, and
 * then aborts (`zchunk.c:327`) or reads past the end.
 */
const consumedByChunk = new WeakMap<Zchunk, number>()

/** Returns the number of consumed bytes of a chunk. If `count` is given, sets it first. */
export function consumedBytes(self: Zchunk, count?: number): number {
  if (count !== undefined) consumedByChunk.set(self, count)
  return consumedByChunk.get(self) ?? 0
}

/** Resets the counter. Call it when the chunk's content is replaced. */
export function resetConsumed(self: Zchunk): void {
  consumedByChunk.delete(self)
}

/**
 * Appends as many unconsumed bytes of another chunk as fit, and returns the new size of this chunk. The other
 * chunk keeps its content, and remembers how much was consumed until `set`, `fill` or `resize` changes it.
 *
 * C: `zchunk_consume`
 * @throws TypeError `ERR_INVALID_ARG_VALUE` when both are the same chunk.
 */
export function consume(self: Zchunk, source: Zchunk): number {
  const chunk = pointer(self)
  const from = pointer(source, 'source')
  if (chunk === from) throw invalidValue('source', 'must be another chunk')
  const rest = readContent(from).subarray(consumedBytes(source))
  const before = C.zchunk_size(chunk)
  if (rest.length === 0) return before
  const after = C.zchunk_append(chunk, rest, rest.length)
  consumedBytes(source, consumedBytes(source) + after - before)
  return after
}

/**
 * Whether {@link consume} has read all of a chunk's content.
 *
 * C: `zchunk_exhausted`
 */
export function exhausted(self: Zchunk): boolean {
  return C.zchunk_size(pointer(self)) === consumedBytes(self)
}
