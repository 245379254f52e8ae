import type { Handle, Kind } from '../handles/handle.ts'
import { endAgent } from '../raw/threads/agents.ts'

/** A proxy that runs in its own thread. */
export type Zproxy = Handle<'zproxy'>

export const zproxyKind: Kind<'zproxy'> = {
  name: 'zproxy',
  destroyedOnCollection: true,
  destroyedAtExit: true,
  release: (pointer, reason) => endAgent(pointer, reason),
}
