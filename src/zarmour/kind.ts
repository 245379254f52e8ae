import type { Handle, Kind } from '../handles/handle.ts'
import { C } from '../raw/index.ts'
import { cast } from '../raw/types.ts'

/** The settings of a binary-to-text encoding: alphabet, padding and line length. */
export type Zarmour = Handle<'zarmour'>

export const zarmourKind: Kind<'zarmour'> = {
  name: 'zarmour',
  destroyedOnCollection: true,
  destroyedAtExit: false,
  bytes: 2000,
  release: (pointer) => C.zarmour_destroy([cast<'zarmour_t'>(pointer)]),
}
