import { isPatched } from './patched.ts'

/** The exit code that replaces 0 after a `Push` has discarded messages. A system's libzmq keeps no account of them. */
export const LOSS_CODE: number = isPatched ? 1 : 0

/** All of stderr after one such loss. */
export const ABSENT_PEER_LINE = /^czmq: queued messages were discarded, because no peer took them[^\n]*\n$/
export const REFUSAL_LINE = /^czmq: queued messages were discarded, because a handshake was refused[^\n]*\n$/
