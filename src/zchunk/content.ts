import { CzmqError } from '../common/errors.ts'
import { adopt, noteContentBytes, pointerOf } from '../handles/handle.ts'
import { copyBytes } from '../raw/binding/memory.ts'
import { C } from '../raw/index.ts'
import { cast, type Pointer } from '../raw/types.ts'
import { reserve } from '../zframe/content.ts'
import { type Zchunk, zchunkKind } from './kind.ts'

export const LARGEST = 2 ** 31 - 1

export function pointer(self: Zchunk, name?: string): Pointer<'zchunk_t'> {
  return cast<'zchunk_t'>(pointerOf(zchunkKind, self, name))
}

/** Returns a copy of a chunk's content. */
export function contentOf(chunk: Pointer<'zchunk_t'>): Buffer {
  const size = C.zchunk_size(chunk)
  const data = C.zchunk_data(chunk)
  return size === 0 || data === null ? Buffer.alloc(0) : copyBytes(data, size)
}

/**
 * Creates a chunk of `capacity` bytes that holds a copy of `data`. Fresh.
 *
 * @throws {@link CzmqError} `ENOMEM`.
 */
export function newChunk(data: Uint8Array, room: number = data.length): Zchunk {
  reserve(room)
  const chunk = C.zchunk_new(null, room)
  if (chunk === null) throw new CzmqError('ENOMEM', 'ENOMEM: zchunk_new', { syscall: 'zchunk_new' })
  if (data.length > 0) C.zchunk_set(chunk, data, data.length)
  const self = adopt(zchunkKind, chunk)
  noteContentBytes(self, room)
  return self
}

/**
 * Empties a chunk and sets its capacity in bytes.
 *
 * @throws {@link CzmqError} `ENOMEM`.
 */
export function setRoom(self: Zchunk, room: number): void {
  reserve(room)
  C.zchunk_resize(pointer(self), room)
  noteContentBytes(self, room)
}
