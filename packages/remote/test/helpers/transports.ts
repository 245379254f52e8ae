import { library, context as shared } from 'czmq'
import type { ContextOptions } from '../../src/index.ts'

/** Whether this process has direct sockets. */
export const hasDirectSockets: boolean =
  process.platform === 'linux' && process.env.CZMQ_EVENT_LOOP !== 'poll' && library.addon !== null

/** The transports of this process, with the options by which a context or a daemon gets each. */
export const TRANSPORTS: readonly { name: 'direct' | 'libzmq'; options: Pick<ContextOptions, 'context'> }[] =
  [
    ...(hasDirectSockets ? [{ name: 'direct' as const, options: {} }] : []),
    { name: 'libzmq', options: { context: shared } },
  ]
