import { releaseSignals } from './ending.ts'
import type { Opened } from './opening.ts'
import { note } from './output.ts'
import { Failure } from './problems.ts'

/** Checks that queued messages were sent. A closed socket emits `end` once its queue is empty. */

/** How much too early a libzmq timer may fire. */
const EARLY = 5
/** The delay before the user is told that the command is waiting. */
const NOTE_AFTER = 5000

/**
 * Closes a socket and waits until its messages have been handed to the operating system. libzmq does not
 * report what happens to them after that. With a linger of 0, it drops them instead.
 *
 * @throws {@link Failure} If messages may have been lost.
 */
export async function delivered({ socket, peers, sent }: Opened): Promise<void> {
  const { linger } = socket
  if (!('send' in socket) || linger === 0) return socket.close()
  const start = performance.now()
  const waits = setTimeout(
    note,
    NOTE_AFTER,
    'waiting until all messages are sent; use --linger to limit the time',
  )
  waits.unref()
  // No cleanup is left once the socket is closed, so a signal may kill the process immediately
  releaseSignals()
  socket.close()
  await peers.ended
  clearTimeout(waits)
  if (sent.messages === 0) return
  const most = sent.messages
  const stake = most === 1 ? 'the message may be lost' : `up to ${most} messages may be lost`
  if (linger > 0 && performance.now() - start >= linger - EARLY)
    throw new Failure(`timed out: ${peers.reason}; ${stake}`)
  if (peers.isRefused) throw new Failure(`${peers.reason}; ${stake}`)
}
