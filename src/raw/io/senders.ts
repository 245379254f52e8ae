// Uses the counts of senders that the patched libzmq keeps for a PULL or GATHER (the patch `mark-the-end`).

import type { Pointer } from '../types.ts'
import { DRAINED, JOINED_SENDERS, SENDERS } from './libzmq-build.ts'
import { readInteger, writeInteger } from './socket-option-access.ts'

/** In the order of libzmq's `senders_t::outcome_t`. */
const STATES = ['open', 'marked', 'left', 'discarded'] as const

/**
 * - `open`: a sender has not ended, or libzmq still has messages
 * - `marked`: each sender has marked its end
 * - `left`: a sender has left without its mark
 * - `discarded`: the socket's own `disconnect` or `unbind` has discarded messages
 */
export type SendersState = (typeof STATES)[number]

/** Makes a receive that finds no message fail with `EPIPE`, after the end of `count` senders or the failure of one. */
export function expectSenders(socket: Pointer, options: { count: number; endOnLeave: boolean }): void {
  writeInteger(socket, SENDERS, options.endOnLeave ? -options.count : options.count)
}

export function countEndedSenders(socket: Pointer): number {
  return readInteger(socket, SENDERS) ?? 0
}

/** Includes the senders that have left. It is 0 for other socket types. */
export function countJoinedSenders(socket: Pointer): number {
  return readInteger(socket, JOINED_SENDERS) ?? 0
}

/** Expects no further sender, so receives no longer fail with `EPIPE`. This processes the socket's commands. */
export function checkSenders(socket: Pointer): SendersState {
  return STATES[readInteger(socket, DRAINED) ?? 0] ?? 'open'
}
