// Writes to the host. The descriptor blocks, so what is written is there even if this process is killed right after.

import { writeSync } from 'node:fs'
import type { Outgoing } from '../message/message.ts'
import { pack } from '../message/writer.ts'

const DESCRIPTOR = 4
/** The system takes so many bytes of a write whole or not at all, even if a signal comes. */
export const ATOMIC = 8192

/** Whether a script runs that SIGINT ends at any place: between the two halves of a message, too. */
let interruptible = false
let deferred: Buffer[] = []
/** Whether nothing reads the answers any more. */
export let isAbandoned = false

/** Runs code that SIGINT may end. Large messages that it sends are written after it. */
export function whileInterruptible<T>(run: () => T): T {
  interruptible = true
  try {
    return run()
  } finally {
    interruptible = false
  }
}

export function say(message: Outgoing): void {
  const pieces = pack(message)
  const [first] = pieces
  if (interruptible && (pieces.length > 1 || (first?.length ?? 0) > ATOMIC || deferred.length > 0)) {
    // The task may fill its arrays again
    deferred.push(...pieces.map((piece) => Buffer.from(piece)))
    return
  }
  writeAll(takeDeferred())
  writeAll(pieces)
}

function takeDeferred(): Buffer[] {
  if (deferred.length === 0) return deferred
  const pieces = deferred
  deferred = []
  return pieces
}

function writeAll(pieces: readonly Buffer[]): void {
  try {
    for (const piece of pieces) {
      for (let at = 0; at < piece.length; ) at += writeSync(DESCRIPTOR, piece, at)
    }
  } catch (error) {
    // The program has ended. This process follows when it reads the end of its messages
    if ((error as NodeJS.ErrnoException).code !== 'EPIPE') throw error
    isAbandoned = true
  }
}
