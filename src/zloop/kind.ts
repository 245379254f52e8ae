import type { Handle, Kind } from '../handles/handle.ts'
import { C } from '../raw/index.ts'
import { cast } from '../raw/types.ts'

/** A reactor, which calls handlers when sockets have messages and when timers expire. */
export type Zloop = Handle<'zloop'>

export const zloopKind: Kind<'zloop'> = {
  name: 'zloop',
  destroyedOnCollection: true,
  destroyedAtExit: false,
  release: (pointer) => C.zloop_destroy([cast<'zloop_t'>(pointer)]),
}
