import { constants, fstatSync, readFileSync, writeFileSync } from 'node:fs'
import { CzmqError } from '../common/errors.ts'
import { withFile } from '../common/files.ts'
import { listFrames, readContent } from '../handles/frame-content.ts'
import type { Zmsg } from '../handles/message-kinds.ts'
import { assembleMessage, type FrameVisitor } from './assemble.ts'
import { pointer } from './pointer.ts'

/** The size of the `size_t`, in native byte order, that precedes each frame. */
const SIZE_PREFIX_BYTES = 8
const { O_RDONLY, O_WRONLY, O_CREAT, O_TRUNC } = constants

/**
 * Writes a message to a file, replacing its content. Borrows the message. C's `zmsg_load` can read the file
 * unless a frame is empty. {@link load} supports empty frames, but at most 100,000 frames.
 *
 * C: `zmsg_save`
 * @param file - The path.
 * @throws {@link CzmqError} `ENOENT`, `EACCES`, `EISDIR`, `ENOSPC`, …
 */
export function save(self: Zmsg, file: string): void {
  const message = pointer(self)
  withFile('zmsg_save', file, O_WRONLY | O_CREAT | O_TRUNC, (descriptor) => {
    for (const frame of listFrames(message)) writeFrame(descriptor, readContent(frame))
  })
}

function writeFrame(descriptor: number, content: Buffer): void {
  const size = new Uint8Array(BigUint64Array.of(BigInt(content.length)).buffer)
  writeFileSync(descriptor, Buffer.concat([size, content]))
}

/**
 * Reads a message from a file that {@link save} or C's `zmsg_save` wrote. The caller owns the result.
 *
 * C: `zmsg_load`
 * @param file - The path.
 * @throws {@link CzmqError} `ENOENT`, `EACCES`, `EISDIR`, …; `EBADMSG` if the file is not a saved message;
 *   `EMSGSIZE` for more than 100,000 frames; `EINVAL` for a device or a pipe; `EFBIG` for more than 2 GiB;
 *   `ENOMEM`.
 */
export function load(file: string): Zmsg {
  const content = withFile('zmsg_load', file, O_RDONLY, readWhole)
  const message = assembleMessage(content, walkFrames, 'zmsg_load')
  if (message === null)
    throw new CzmqError('EBADMSG', `EBADMSG: there is no saved message in '${file}', zmsg_load`)
  return message
}

function readWhole(descriptor: number): Buffer {
  const kind = fstatSync(descriptor)
  if (!kind.isFile() && !kind.isDirectory()) throw Object.assign(new Error('not a file'), { code: 'EINVAL' })
  return readFileSync(descriptor)
}

function walkFrames(content: Buffer, visit: FrameVisitor): boolean {
  const size = new BigUint64Array(1)
  const sizeBytes = new Uint8Array(size.buffer)
  for (let at = 0; at < content.length;) {
    const start = at + SIZE_PREFIX_BYTES
    if (start > content.length) return false
    content.copy(sizeBytes, 0, at, start)
    const end = start + Number(size[0])
    if (end > content.length) return false
    visit(start, end)
    at = end
  }
  return true
}
