import type { Handle, Kind } from '../handles/handle.ts'
import { C } from '../raw/index.ts'
import { cast } from '../raw/types.ts'

/** An item of a configuration tree. The root is garbage-collected, and owns all other items. */
export type Zconfig = Handle<'zconfig'>

export const zconfigKind: Kind<'zconfig'> = {
  name: 'zconfig',
  destroyedOnCollection: true,
  destroyedAtExit: false,
  bytes: 2000,
  release: (pointer) => C.zconfig_destroy([cast<'zconfig_t'>(pointer)]),
}
