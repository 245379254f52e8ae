import type { Handle, Kind } from '../handles/handle.ts'
import { C } from '../raw/index.ts'
import { cast } from '../raw/types.ts'

/** A resizable buffer in C memory. */
export type Zchunk = Handle<'zchunk'>

export const zchunkKind: Kind<'zchunk'> = {
  name: 'zchunk',
  destroyedOnCollection: true,
  destroyedAtExit: false,
  bytes: 2000,
  release: (pointer) => C.zchunk_destroy([cast<'zchunk_t'>(pointer)]),
}
