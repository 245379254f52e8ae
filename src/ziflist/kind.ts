import type { Handle, Kind } from '../handles/handle.ts'
import { C } from '../raw/index.ts'
import { cast } from '../raw/types.ts'

/** A list of network interfaces, with a cursor. */
export type Ziflist = Handle<'ziflist'>

export const ziflistKind: Kind<'ziflist'> = {
  name: 'ziflist',
  destroyedOnCollection: true,
  destroyedAtExit: false,
  bytes: 2000,
  release: (pointer) => C.ziflist_destroy([cast<'ziflist_t'>(pointer)]),
}
