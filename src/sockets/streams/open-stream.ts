import type { Backlog } from '../io/unsent.ts'

/**
 * Returns the backlog of a stream with `autoClose`. Such a stream calls `end` itself once its input is complete, so an
 * earlier `end` must send no mark, even if the stream's buffer is empty.
 *
 * @param stream - It is held weakly, because a backlog that refers to its socket keeps that socket alive.
 */
export function openStreamBacklog(stream?: WeakRef<{ readonly writableEnded: boolean }>): Backlog {
  return (pass) => (pass === null && !stream?.deref()?.writableEnded ? 'failing' : 'nothing')
}
