import type { Handle, Kind } from '../handles/handle.ts'
import { C } from '../raw/index.ts'
import { cast } from '../raw/types.ts'

/** A universally unique identifier. */
export type Zuuid = Handle<'zuuid'>

export const zuuidKind: Kind<'zuuid'> = {
  name: 'zuuid',
  destroyedOnCollection: true,
  destroyedAtExit: false,
  bytes: 2000,
  release: (pointer) => C.zuuid_destroy([cast<'zuuid_t'>(pointer)]),
}
