import { pointerOf } from '../handles/handle.ts'
import { type Zsock, zsockKind } from '../handles/socket-kinds.ts'
import { cast, type Pointer } from '../raw/types.ts'

/** Returns the `zsock_t *` of a handle. Throws if the socket was destroyed. */
export function zsockPointer(self: Zsock): Pointer<'zsock_t'> {
  return cast<'zsock_t'>(pointerOf(zsockKind, self, 'self'))
}
