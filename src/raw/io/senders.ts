// Uses the counts of senders that the patched libzmq keeps for a PULL or GATHER (the patch `mark-the-end`).

import type { Pointer } from '../types.ts'
import {
  DRAIN,
  ENDED_SENDERS,
  EXPECT_DEPARTURES,
  EXPECT_MARKS,
  JOINED_SENDERS,
  LOST_SENDER,
  SENDERS_DISCARDED,
  SENDERS_LEFT,
  SENDERS_MARKED,
  SENDERS_OPEN,
  SENDERS_STATE,
} from './libzmq-additions.ts'
import { readInteger, readText, writeInteger } from './socket-option-access.ts'

/**
 * - `open`: a sender has not ended, or libzmq still has messages
 * - `marked`: each sender has marked its end
 * - `left`: a sender has left without its mark
 * - `discarded`: the socket's own `disconnect` or `unbind` has discarded messages
 */
export type SendersState = 'open' | 'marked' | 'left' | 'discarded'

const STATES = new Map<number, SendersState>([
  [SENDERS_MARKED, 'marked'],
  [SENDERS_LEFT, 'left'],
  [SENDERS_DISCARDED, 'discarded'],
])

/** Makes a receive that finds no message fail with `EPIPE`, after the end of `count` senders or the failure of one. */
export function expectSenders(socket: Pointer, options: { count: number; endOnLeave: boolean }): void {
  writeInteger(socket, options.endOnLeave ? EXPECT_DEPARTURES : EXPECT_MARKS, options.count)
}

export function countEndedSenders(socket: Pointer): number {
  return readInteger(socket, ENDED_SENDERS) ?? 0
}

/** Includes the senders that have left. It is 0 for other socket types. */
export function countJoinedSenders(socket: Pointer): number {
  return readInteger(socket, JOINED_SENDERS) ?? 0
}

/** Returns the address of the first sender that has left without its mark; '' if it has none, as over inproc. */
export function findLostSender(socket: Pointer): string {
  return readText(socket, LOST_SENDER)
}

/** Expects no further sender, so receives no longer fail with `EPIPE`. This processes the socket's commands. */
export function checkSenders(socket: Pointer): SendersState {
  writeInteger(socket, DRAIN, 1)
  return STATES.get(readInteger(socket, SENDERS_STATE) ?? SENDERS_OPEN) ?? 'open'
}
