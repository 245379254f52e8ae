// Records that the program has set a socket's linger. The option does not show that if it has its default value.

import { LINGER } from '../generated/constants.ts'
import { readInteger } from '../io/socket-option-access.ts'
import { addon } from '../library/addon.ts'
import type { Pointer } from '../types.ts'
import { SocketField } from './socket-record.ts'

/** How long an abnormal exit waits for an absent peer. Only a longer linger prolongs that exit. */
export const ABNORMAL_EXIT_TIMEOUT_MS = 5000

/** The longest linger that the program has set on each socket; Infinity for -1. */
export const chosenLingers: SocketField<number> = new SocketField()
let longestLinger = 0

export function noteChosenLinger(socket: Pointer, linger: number): void {
  const milliseconds = toDuration(linger)
  chosenLingers.set(socket, Math.max(chosenLingers.get(socket) ?? 0, milliseconds))
  if (milliseconds <= ABNORMAL_EXIT_TIMEOUT_MS) return
  longestLinger = Math.max(longestLinger, milliseconds)
  addon()?.noteLinger(linger)
}

/** Whether a linger of -1 is the program's choice, and not the default. */
export function hasChosenNoLimit(socket: Pointer): boolean {
  return chosenLingers.get(socket) === Number.POSITIVE_INFINITY
}

/** Returns a socket class's linger: Infinity for a -1 that the program has set, and 0 for the default of -1. */
export function readChosenLinger(socket: Pointer): number {
  const linger = readInteger(socket, LINGER) ?? 0
  if (linger >= 0) return linger
  return hasChosenNoLimit(socket) ? Number.POSITIVE_INFINITY : 0
}

/** Returns the longest linger that this thread has set; 0 unless it exceeds {@link ABNORMAL_EXIT_TIMEOUT_MS}. */
export function getLongestLinger(): number {
  return longestLinger
}

/** Converts a linger of -1 to Infinity. */
export function toDuration(linger: number): number {
  return linger < 0 ? Number.POSITIVE_INFINITY : linger
}
