import { CzmqError } from '../common/errors.ts'
import { failure } from '../guards/failure.ts'
import { adopt } from '../handles/handle.ts'
import { type Zmsg, zmsgKind } from '../handles/message-kinds.ts'
import { C } from '../raw/index.ts'
import { requireMemory } from '../zframe/content.ts'

/**
 * The maximum number of decoded frames. One byte from a peer can encode an empty frame, for which C allocates
 * about 100 bytes.
 */
const MAX_FRAMES = 100_000
/** An upper bound on the memory that a frame needs besides its content. */
const FRAME_OVERHEAD_BYTES = 512

/** Called with the byte range of each frame; `end` is exclusive. */
export type FrameVisitor = (start: number, end: number) => void

/** Visits the encoded frames in order. Returns false if the content is malformed. */
export type FrameWalker = (content: Buffer, visit: FrameVisitor) => boolean

/**
 * Builds a message from encoded frames, or returns `null` if they are malformed. Validates all of them before
 * allocating anything. The caller owns the result.
 *
 * @throws {@link CzmqError} `EMSGSIZE` for more than 100,000 frames, even if the rest is malformed; `ENOMEM`.
 */
export function assembleMessage(content: Buffer, walk: FrameWalker, syscall: string): Zmsg | null {
  let count = 0
  const isMessage = walk(content, () => {
    if (++count > MAX_FRAMES) throw tooManyFramesError(syscall)
  })
  if (!isMessage) return null
  requireMemory(content.length + count * FRAME_OVERHEAD_BYTES)
  return buildMessage((append) => walk(content, (start, end) => append(content.subarray(start, end))))
}

function tooManyFramesError(syscall: string): CzmqError {
  return new CzmqError('EMSGSIZE', `EMSGSIZE: the message has more than ${MAX_FRAMES} frames, ${syscall}`, {
    syscall,
  })
}

/**
 * Creates a message with the frames that `fill` appends, and frees it if `fill` throws. The caller owns the
 * result.
 */
export function buildMessage(fill: (append: (data: Uint8Array) => void) => void): Zmsg {
  const message = C.zmsg_new()
  try {
    fill((data) => {
      const size = data.length
      if (C.zmsg_addmem(message, size === 0 ? null : data, size) === -1) throw failure('zmsg_addmem')
    })
  } catch (error) {
    C.zmsg_destroy([message])
    throw error
  }
  return adopt(zmsgKind, message)
}
