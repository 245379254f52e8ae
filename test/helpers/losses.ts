import { isPatched } from './patched.ts'

/** The exit code that replaces 0 after a `Push` has discarded messages. A system's libzmq keeps no account of them. */
export const LOSS_CODE: number = isPatched ? 1 : 0

/** Matches all of stderr after one loss. If the loss has preceded the exit, the exit repeats its cause, but no advice. */
export function matchLoss(cause: string, advice = ''): RegExp {
  return new RegExp(
    `^czmq: queued messages were discarded, because ${cause}.*${advice}.*\\n(czmq: this process fails: .* because ${cause}.*\\n)?$`,
  )
}

export const ABSENT_PEER_LINE: RegExp = matchLoss('no peer took them')
export const REFUSAL_LINE: RegExp = matchLoss('a handshake was refused')
