import { pointerOf } from '../handles/handle.ts'
import { type Zmsg, zmsgKind } from '../handles/message-kinds.ts'
import { cast, type Pointer } from '../raw/types.ts'

/** Returns the `zmsg_t *` of a handle. Throws if the message was destroyed or taken. */
export function pointer(self: Zmsg, name?: string): Pointer<'zmsg_t'> {
  return cast<'zmsg_t'>(pointerOf(zmsgKind, self, name))
}
