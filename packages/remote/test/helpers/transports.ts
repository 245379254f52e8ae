import { library, context as shared } from 'czmq'
import { isLinux } from '../../../../test/helpers/linux.ts'
import type { ContextOptions } from '../../src/index.ts'
import { isLibzmqForced } from './default-transport.ts'

/** Whether this process has direct sockets. The suite `remote-libzmq` skips their tests, which the others run. */
export const hasDirectSockets: boolean =
  !isLibzmqForced && isLinux && process.env.CZMQ_EVENT_LOOP !== 'poll' && library.addon !== null

/** The available transports, each with the options that select it for a context or a daemon. */
export const TRANSPORTS: readonly { name: 'direct' | 'libzmq'; options: Pick<ContextOptions, 'context'> }[] =
  [
    ...(hasDirectSockets ? [{ name: 'direct' as const, options: {} }] : []),
    { name: 'libzmq', options: { context: shared } },
  ]
