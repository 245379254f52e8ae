// The errors of a receiver that lacks messages of its senders.

import { CzmqError } from '../../common/errors.ts'
import { findLostSender } from '../../raw/io/senders.ts'
import { describeOversizedFrame, omitOversizedWarning } from '../../raw/records/oversized-frames.ts'
import type { Core } from './core.ts'
import { describeSocket } from './describe-socket.ts'

/** A sender that the receiver has cut off has not ended, even with `endOnLeave`. */
export function throwIfOversized({ pointer }: Core): void {
  const text = describeOversizedFrame(pointer)
  if (text === null) return
  omitOversizedWarning(pointer)
  throw new CzmqError('EMSGSIZE', `EMSGSIZE: ${text}`)
}

export function lostSenderError(core: Core): CzmqError {
  const address = findLostSender(core.pointer)
  // The connecting end of an ipc connection has no path
  const sender = /:\/\/./.test(address) ? `the sender at ${address}` : 'a sender'
  return new CzmqError(
    'ECONNRESET',
    `ECONNRESET: ${describeSocket(core)} may lack messages, because ${sender} has left before its end. ` +
      "Look at that sender's output: it has failed, has lost its connection, or does not call end(). " +
      'A sender must also await its sendMany and its streams before it calls end(). ' +
      'Set endOnLeave only for senders that never call end(), such as other libraries, because a crash then counts as an end',
  )
}

export function discardedError(): CzmqError {
  return new CzmqError(
    'ECONNRESET',
    'ECONNRESET: messages are missing, because disconnect or unbind has discarded them. Do not call either before the loop over the socket has finished',
  )
}

export function earlyCloseError(): CzmqError {
  return new CzmqError(
    'ECONNABORTED',
    'ECONNABORTED: the socket was closed before its senders had ended, so messages may be missing. To stop early without an error, leave the loop first',
  )
}
