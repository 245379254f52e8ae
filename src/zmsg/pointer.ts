import { pointerOf } from '../handles/handle.ts'
import { type Zmsg, zmsgKind } from '../handles/message-kinds.ts'
import { C } from '../raw/index.ts'
import { cast, type Pointer } from '../raw/types.ts'

/** Returns the `zmsg_t *` of a handle. Throws if the message was destroyed or taken. */
export function pointer(self: Zmsg, name?: string): Pointer<'zmsg_t'> {
  return cast<'zmsg_t'>(pointerOf(zmsgKind, self, name))
}

/** Returns the frames of a message in order. Leaves the cursor after the last frame. */
export function listFrames(message: Pointer<'zmsg_t'>): Pointer<'zframe_t'>[] {
  const found: Pointer<'zframe_t'>[] = []
  for (let frame = C.zmsg_first(message); frame !== null; frame = C.zmsg_next(message)) found.push(frame)
  return found
}
