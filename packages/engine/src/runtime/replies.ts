// Writes messages to the host. The descriptor is blocking, so a written message survives even if this process
// is killed right afterwards.

import { writeSync } from 'node:fs'
import { encodeText } from '../message/encode.ts'
import { KIND, type OutgoingMessage } from '../message/message.ts'
import { pack } from '../message/writer.ts'

const REPLY_FD = 4
/** Writes of up to this size are atomic, even if a signal arrives. */
export const ATOMIC_WRITE_BYTES = 8192

/** Whether a script is running that SIGINT can stop at any point, even in the middle of a message. */
let isInterruptible = false
let deferredChunks: Buffer[] = []
/** Whether the host has stopped reading replies. */
export let isHostGone = false

/**
 * Runs code that SIGINT may stop. Large messages that the code sends are deferred until it has finished, so
 * that an interrupt cannot leave one half written.
 */
export function whileInterruptible<T>(run: () => T): T {
  isInterruptible = true
  try {
    return run()
  } finally {
    isInterruptible = false
  }
}

export function sendToHost(message: OutgoingMessage): void {
  const pieces = pack(message)
  const [first] = pieces
  if (
    isInterruptible &&
    (pieces.length > 1 || (first?.length ?? 0) > ATOMIC_WRITE_BYTES || deferredChunks.length > 0)
  ) {
    // Copy the data, because the task may overwrite its arrays
    deferredChunks.push(...pieces.map((piece) => Buffer.from(piece)))
    return
  }
  writeAll(takeDeferred())
  writeAll(pieces)
}

function takeDeferred(): Buffer[] {
  if (deferredChunks.length === 0) return deferredChunks
  const pieces = deferredChunks
  deferredChunks = []
  return pieces
}

function writeAll(pieces: readonly Buffer[]): void {
  try {
    for (const piece of pieces) {
      for (let at = 0; at < piece.length;) at += writeSync(REPLY_FD, piece, at)
    }
  } catch (error) {
    // EPIPE means that the program has exited. This process exits when it reaches the end of its input
    if ((error as NodeJS.ErrnoException).code !== 'EPIPE') throw error
    isHostGone = true
  }
}

export function sendReport(task: number, value: unknown): void {
  const frames: Uint8Array[] = []
  const body = encodeText(value, frames, 'report')
  sendToHost({ kind: KIND.REPORT, task, body, frames })
}
