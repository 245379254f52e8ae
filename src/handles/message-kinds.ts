import { C } from '../raw/index.ts'
import { cast } from '../raw/types.ts'
import { inspectFrame, inspectMessage, readContent } from './frame-content.ts'
import type { Handle, Kind } from './handle.ts'

/**
 * The handle classes of frames and messages. Garbage collection does not free them: the owner must send them,
 * add them to another message, or destroy them. They are in a layer below the namespaces because several
 * namespaces use them.
 */

/** One frame of a message, in C memory. */
export type Zframe = Handle<'zframe'>

/** A message: a list of frames, in C memory. */
export type Zmsg = Handle<'zmsg'>

export const zframeKind: Kind<'zframe'> = {
  name: 'zframe',
  destroyedOnCollection: false,
  destroyedAtExit: false,
  describeContent: (pointer) => inspectFrame(cast<'zframe_t'>(pointer)),
  toText: (pointer) => readContent(cast<'zframe_t'>(pointer)).toString(),
  release: (pointer) => C.zframe_destroy([cast<'zframe_t'>(pointer)]),
}

export const zmsgKind: Kind<'zmsg'> = {
  name: 'zmsg',
  destroyedOnCollection: false,
  destroyedAtExit: false,
  describeContent: (pointer) => inspectMessage(cast<'zmsg_t'>(pointer)),
  release: (pointer) => C.zmsg_destroy([cast<'zmsg_t'>(pointer)]),
}
