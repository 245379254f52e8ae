import type { Handle, Kind } from '../handles/handle.ts'
import { HandleField } from '../handles/handle-field.ts'
import { C } from '../raw/index.ts'
import { cast } from '../raw/types.ts'
import type { Readers } from './readers.ts'

/** A poller of sockets. */
export type Zpoller = Handle<'zpoller'>

/** The only strong reference to each poller's readers, so that they are released together with the poller. */
export const readersByPoller: HandleField<Readers> = new HandleField()

export const zpollerKind: Kind<'zpoller'> = {
  name: 'zpoller',
  destroyedOnCollection: true,
  destroyedAtExit: false,
  releaseHandle: (handle) => readersByPoller.delete(handle as Zpoller),
  release: (pointer) => C.zpoller_destroy([cast<'zpoller_t'>(pointer)]),
}
