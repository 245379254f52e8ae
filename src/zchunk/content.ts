import { CzmqError } from '../common/errors.ts'
import { adopt, noteContentBytes, pointerOf } from '../handles/handle.ts'
import { copyBytes } from '../raw/binding/memory.ts'
import { C } from '../raw/index.ts'
import { cast, type Pointer } from '../raw/types.ts'
import { requireMemory } from '../zframe/content.ts'
import { type Zchunk, zchunkKind } from './kind.ts'

export const MAX_CHUNK_BYTES = 2 ** 31 - 1

export function pointer(self: Zchunk, name?: string): Pointer<'zchunk_t'> {
  return cast<'zchunk_t'>(pointerOf(zchunkKind, self, name))
}

/** Returns a copy of a chunk's content. */
export function readContent(chunk: Pointer<'zchunk_t'>): Buffer {
  const size = C.zchunk_size(chunk)
  const data = C.zchunk_data(chunk)
  return size === 0 || data === null ? Buffer.alloc(0) : copyBytes(data, size)
}

/**
 * Creates a chunk of `capacity` bytes that holds a copy of `data`. The caller owns the result.
 *
 * @throws {@link CzmqError} `ENOMEM`.
 */
export function newChunk(data: Uint8Array, capacity: number = data.length): Zchunk {
  requireMemory(capacity)
  const chunk = C.zchunk_new(null, capacity)
  if (chunk === null) throw new CzmqError('ENOMEM', 'ENOMEM: zchunk_new', { syscall: 'zchunk_new' })
  if (data.length > 0) C.zchunk_set(chunk, data, data.length)
  const self = adopt(zchunkKind, chunk)
  noteContentBytes(self, capacity)
  return self
}

/**
 * Empties a chunk and sets its capacity in bytes.
 *
 * @throws {@link CzmqError} `ENOMEM`.
 */
export function setCapacity(self: Zchunk, capacity: number): void {
  requireMemory(capacity)
  C.zchunk_resize(pointer(self), capacity)
  noteContentBytes(self, capacity)
}
