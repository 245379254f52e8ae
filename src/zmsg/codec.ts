import { invalidValue, outOfRange } from '../common/errors.ts'
import { readContent } from '../handles/frame-content.ts'
import { adopt, markTaken, ownedPointerOf, pointerOf } from '../handles/handle.ts'
import { type Zframe, type Zmsg, zframeKind, zmsgKind } from '../handles/message-kinds.ts'
import { C } from '../raw/index.ts'
import { cast, type Pointer } from '../raw/types.ts'
import { requireMemory } from '../zframe/content.ts'
import { assembleMessage, buildMessage, type FrameVisitor } from './assemble.ts'
import { discardFrame } from './lent.ts'
import { pointer } from './pointer.ts'

/** Marks a 4-byte length in network order. Smaller values of this byte are the length itself. */
const LONG_LENGTH_MARKER = 0xff
const LONG_LENGTH_BYTES = 4
/** The first size that a 4-byte length cannot represent. */
const SIZE_LIMIT_BYTES = 2 ** 32

/**
 * Encodes a whole message as a single frame. Each frame is prefixed with its length: one byte up to 254,
 * otherwise the byte 255 and four bytes in network order. {@link decode} accepts at most 100,000 frames. The
 * caller owns the result.
 *
 * C: `zmsg_encode`
 * @throws RangeError `ERR_OUT_OF_RANGE` for a message of 4 GiB or more; {@link CzmqError} `ENOMEM`.
 */
export function encode(self: Zmsg): Zframe {
  return adopt(zframeKind, encodeMessage(pointer(self)))
}

function encodeMessage(message: Pointer<'zmsg_t'>): Pointer<'zframe_t'> {
  const size = C.zmsg_content_size(message)
  if (size >= SIZE_LIMIT_BYTES) throw outOfRange('zmsg', 'smaller than 4 GiB', size)
  requireMemory(size)
  return C.zmsg_encode(message)
}

/**
 * Decodes a frame created by {@link encode}, or returns `null` if it is malformed. It is safe for untrusted
 * input: a message of more than 100,000 frames is refused before it is built. The caller owns the result.
 *
 * C: `zmsg_decode`
 * @throws {@link CzmqError} `EMSGSIZE` for more than 100,000 frames; `ENOMEM`.
 */
export function decode(frame: Zframe): Zmsg | null {
  return decodeMessage(cast<'zframe_t'>(pointerOf(zframeKind, frame, 'frame')), 'zmsg_decode')
}

/** Decodes in JavaScript, because C's decoder can exhaust the heap and mishandles frames of 2 GiB or more. */
function decodeMessage(frame: Pointer<'zframe_t'>, syscall: string): Zmsg | null {
  return assembleMessage(readContent(frame), walkFrames, syscall)
}

function walkFrames(content: Buffer, visit: FrameVisitor): boolean {
  for (let at = 0; at < content.length;) {
    let size = content.readUInt8(at++)
    if (size === LONG_LENGTH_MARKER) {
      if (at + LONG_LENGTH_BYTES > content.length) return false
      size = content.readUInt32BE(at)
      at += LONG_LENGTH_BYTES
    }
    const end = at + size
    if (end > content.length) return false
    visit(at, end)
    at = end
  }
  return true
}

/** Creates a message with these frames. The caller owns the result. */
export function createMessage(parts: Uint8Array[]): Zmsg {
  return buildMessage((append) => parts.forEach(append))
}

/**
 * Encodes another message as by {@link encode}, and appends it as one frame. Takes ownership of the other
 * message.
 *
 * C: `zmsg_addmsg`
 * @throws TypeError `ERR_INVALID_ARG_VALUE` when both are the same message.
 * @throws RangeError As {@link encode}.
 */
export function addmsg(self: Zmsg, submessage: Zmsg): void {
  const message = pointer(self)
  const added = cast<'zmsg_t'>(ownedPointerOf(zmsgKind, submessage, 'submessage'))
  if (message === added) throw invalidValue('submessage', 'must be another message')
  C.zmsg_append(message, [encodeMessage(added)])
  markTaken(submessage)
  C.zmsg_destroy([added])
}

/**
 * Removes the first frame, and decodes the message that {@link addmsg} stored in it. Returns `null` if there
 * is no frame or it is malformed. If the call throws, the frame is not removed. The caller owns the result.
 *
 * C: `zmsg_popmsg`
 * @throws {@link CzmqError} `EMSGSIZE` for more than 100,000 frames; `ENOMEM`.
 */
export function popmsg(self: Zmsg): Zmsg | null {
  const message = pointer(self)
  const frame = C.zmsg_first(message)
  if (frame === null) return null
  const submessage = decodeMessage(frame, 'zmsg_popmsg')
  discardFrame(self, C.zmsg_pop(message))
  return submessage
}
