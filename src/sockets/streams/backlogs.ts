// How the chunks that a writable stream still holds count when its socket is closed.

import { internals, type Socket } from '../base/socket.ts'
import { awaitForgiveness, type Backlog, type Unsent } from '../io/unsent.ts'

/** Returns how a stream's buffered chunks count. A program that has called `end` knows that they are not sent. */
export function giveUpBuffer(socket: Socket): Unsent {
  return internals(socket).sender.isEnding ? 'failing' : 'failing later'
}

/** Rejects with the error of a write. After a close, it first waits until the buffer no longer counts as lost. */
export async function failWrite(socket: Socket, error: unknown): Promise<never> {
  if (socket.closed) await awaitForgiveness()
  throw error
}

/**
 * Returns the backlog of a stream with `autoClose`. Such a stream calls `end` itself once its input is complete, so an
 * earlier `end` must send no mark, even if the stream's buffer is empty.
 *
 * @param stream - It is held weakly, because a backlog that refers to its socket keeps that socket alive.
 */
export function openStreamBacklog(stream?: WeakRef<{ readonly writableEnded: boolean }>): Backlog {
  return (pass) => (pass === null && !stream?.deref()?.writableEnded ? 'failing' : 'nothing')
}
