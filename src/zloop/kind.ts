import type { Handle, Kind } from '../handles/handle.ts'
import { HandleField } from '../handles/handle-field.ts'
import { C } from '../raw/index.ts'
import { cast } from '../raw/types.ts'
import type { Reactor } from './reactor.ts'

/** A reactor, which calls handlers when sockets have messages and when timers expire. */
export type Zloop = Handle<'zloop'>

/**
 * The only strong reference to each reactor, so that handlers and sockets live exactly as long as their loop.
 */
export const reactors: HandleField<Reactor> = new HandleField()

export const zloopKind: Kind<'zloop'> = {
  name: 'zloop',
  destroyedOnCollection: true,
  destroyedAtExit: false,
  releaseHandle: (handle) => {
    reactors.get(handle as Zloop)?.end()
    reactors.delete(handle as Zloop)
  },
  release: (pointer) => C.zloop_destroy([cast<'zloop_t'>(pointer)]),
}
