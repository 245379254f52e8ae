import { listFrames } from '../handles/frame-content.ts'
import { markTaken, ownedPointerOf, pointerOf } from '../handles/handle.ts'
import { type Zframe, type Zmsg, zframeKind } from '../handles/message-kinds.ts'
import { C } from '../raw/index.ts'
import { cast, type Pointer } from '../raw/types.ts'
import { borrowFrame, discardFrame, isBorrowedFrom, takeOwnership } from './lent.ts'
import { pointer } from './pointer.ts'

/** Returns the pointer of a frame, after checking that the caller owns it. */
function ownedFramePointer(frame: Zframe): Pointer<'zframe_t'> {
  return cast<'zframe_t'>(ownedPointerOf(zframeKind, frame, 'frame'))
}

/**
 * Appends a frame to a message. Takes ownership of the frame.
 *
 * C: `zmsg_append`
 * @throws {@link CzmqError} `ERR_CZMQ_BORROWED` for a frame that belongs to a message.
 */
export function append(self: Zmsg, frame: Zframe): void {
  C.zmsg_append(pointer(self), [ownedFramePointer(frame)])
  markTaken(frame)
}

/**
 * The older name of {@link append}. Takes ownership of the frame.
 *
 * C: `zmsg_add`
 * @throws {@link CzmqError} As {@link append}.
 */
export function add(self: Zmsg, frame: Zframe): void {
  C.zmsg_add(pointer(self), ownedFramePointer(frame))
  markTaken(frame)
}

/**
 * Prepends a frame to a message. Takes ownership of the frame.
 *
 * C: `zmsg_prepend`
 * @throws {@link CzmqError} As {@link append}.
 */
export function prepend(self: Zmsg, frame: Zframe): void {
  C.zmsg_prepend(pointer(self), [ownedFramePointer(frame)])
  markTaken(frame)
}

/**
 * The older name of {@link prepend}. Takes ownership of the frame.
 *
 * C: `zmsg_push`
 * @throws {@link CzmqError} As {@link append}.
 */
export function push(self: Zmsg, frame: Zframe): void {
  C.zmsg_push(pointer(self), ownedFramePointer(frame))
  markTaken(frame)
}

/**
 * Prepends an envelope: the address frame, followed by an empty delimiter frame. Takes ownership of the
 * frame.
 *
 * C: `zmsg_wrap`
 * @throws {@link CzmqError} As {@link append}.
 */
export function wrap(self: Zmsg, frame: Zframe): void {
  C.zmsg_wrap(pointer(self), ownedFramePointer(frame))
  markTaken(frame)
}

/**
 * Reverses {@link wrap}: removes and returns the first frame, and drops the next frame if it is empty.
 * Returns `null` if the message is empty. The caller owns the result.
 *
 * C: `zmsg_unwrap`
 */
export function unwrap(self: Zmsg): Zframe | null {
  const message = pointer(self)
  const frame = pop(self)
  const delimiter = C.zmsg_first(message)
  if (delimiter !== null && C.zframe_size(delimiter) === 0) discardFrame(self, C.zmsg_pop(message))
  return frame
}

/**
 * Removes and returns the first frame, or `null` if the message is empty. The caller owns the frame. If you
 * had borrowed it, you get the same handle.
 *
 * C: `zmsg_pop`
 */
export function pop(self: Zmsg): Zframe | null {
  return takeOwnership(self, C.zmsg_pop(pointer(self)))
}

/**
 * Removes a frame that you borrowed with {@link first}, {@link next} or {@link last}, and returns the same
 * handle, which you now own. Returns `null` if the frame is not in this message.
 *
 * C: `zmsg_remove`
 */
export function remove(self: Zmsg, frame: Zframe): Zframe | null {
  const message = pointer(self)
  const removed = cast<'zframe_t'>(pointerOf(zframeKind, frame, 'frame'))
  if (!isBorrowedFrom(self, removed, frame)) return null
  C.zmsg_remove(message, removed)
  return takeOwnership(self, removed)
}

/**
 * Moves the cursor to the first frame and returns it, or `null` if the message is empty. The result is
 * borrowed.
 *
 * C: `zmsg_first`
 */
export function first(self: Zmsg): Zframe | null {
  return borrowFrame(self, C.zmsg_first(pointer(self)))
}

/**
 * Moves the cursor to the next frame and returns it. Returns `null` after the last frame; the next call
 * starts over. The result is borrowed.
 *
 * {@link frames}, `dup`, `eq`, `encode`, `save` and `print` also move the cursor, and {@link pop} resets it.
 *
 * C: `zmsg_next`
 */
export function next(self: Zmsg): Zframe | null {
  return borrowFrame(self, C.zmsg_next(pointer(self)))
}

/**
 * Moves the cursor to the last frame and returns it, or `null` if the message is empty. The result is
 * borrowed.
 *
 * C: `zmsg_last`
 */
export function last(self: Zmsg): Zframe | null {
  return borrowFrame(self, C.zmsg_last(pointer(self)))
}

/**
 * Returns all frames in order. The result is borrowed.
 *
 * C: `zmsg_first`, `zmsg_next`
 */
export function frames(self: Zmsg): Zframe[] {
  return listFrames(pointer(self)).flatMap((each) => borrowFrame(self, each) ?? [])
}
