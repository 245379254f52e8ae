import { releaseSignals } from './ending.ts'
import type { OpenedSocket } from './opening.ts'
import { printNotice } from './output.ts'
import { Failure } from './problems.ts'

/** Checks that queued messages were sent. A closed socket emits `end` once its queue is empty. */

/** The maximum time by which a libzmq timer may fire early. */
const TIMER_TOLERANCE_MS = 5
/** The delay before the user is told that the command is waiting. */
const WAIT_NOTICE_DELAY_MS = 5000

/**
 * Closes a socket and waits until its messages have been handed to the operating system. libzmq does not
 * report what happens to them after that. If the socket's linger is 0, unsent messages are dropped without
 * waiting.
 *
 * @throws {@link Failure} If messages may have been lost.
 */
export async function flushAndClose({ socket, peers, sent }: OpenedSocket): Promise<void> {
  const { linger } = socket
  if (!('send' in socket) || linger === 0) return socket.close()
  const start = performance.now()
  const noticeTimer = setTimeout(
    printNotice,
    WAIT_NOTICE_DELAY_MS,
    'waiting until all messages are sent; use --linger to limit the time',
  )
  noticeTimer.unref()
  // No cleanup is left once the socket is closed, so a signal may kill the process immediately
  releaseSignals()
  socket.close()
  await peers.ended
  clearTimeout(noticeTimer)
  if (sent.messages === 0) return
  const sentCount = sent.messages
  const risk = sentCount === 1 ? 'the message may be lost' : `up to ${sentCount} messages may be lost`
  if (linger > 0 && performance.now() - start >= linger - TIMER_TOLERANCE_MS)
    throw new Failure(`timed out: ${peers.reason}; ${risk}`)
  if (peers.isRefused) throw new Failure(`${peers.reason}; ${risk}`)
}
