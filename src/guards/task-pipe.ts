import { constants } from 'node:os'
import { CzmqError } from '../common/errors.ts'
import { monotonicTime } from '../common/timers.ts'
import type { ActorFrame, ActorPipe, Outgoing } from '../handles/actor-pipe.ts'
import { type AnyHandle, socketOf } from '../handles/handle.ts'
import { DONTWAIT, POLLIN, POLLOUT, RCVTIMEO, SNDTIMEO } from '../raw/generated/constants.ts'
import { timeoutOf, waitInterruptibly } from '../raw/io/interruptible.ts'
import { hasMoreFrames, receiveBytes } from '../raw/io/messages.ts'
import { poll } from '../raw/io/poll.ts'
import { signalFrame } from '../raw/io/signal-frame.ts'
import { writeInteger } from '../raw/io/socket-option-access.ts'
import { lastErrno, setErrno } from '../raw/library/errno.ts'
import { FAILURE_STATUS } from '../raw/threads/actor-link.ts'
import type { ActorThread } from '../raw/threads/actor-thread.ts'
import type { Pointer } from '../raw/types.ts'
import { failure, handleFailedReceive } from './failure.ts'

/** How often a blocked call checks whether the task's thread has died without sending a signal. */
const CHECK_INTERVAL_MS = 200
const { EAGAIN, EINTR } = constants.errno

/**
 * The pipe to a JavaScript task. After the task has failed, sends throw. Receives first return the
 * task's remaining messages, and then throw. Both wait by polling, because a blocking libzmq call would
 * wait indefinitely if the task died.
 */
export class TaskPipe implements ActorPipe {
  readonly #handle: AnyHandle
  readonly #thread: ActorThread

  constructor(handle: AnyHandle, thread: ActorThread) {
    this.#handle = handle
    this.#thread = thread
  }

  send(outgoing: Outgoing): void {
    const socket = socketOf(this.#handle, 'dest')
    const timeout = timeoutOf(socket, SNDTIMEO)
    const deadline = toDeadline(outgoing.isNonblocking ? 0 : timeout)
    for (;;) {
      if (this.#thread.hasFailed) throw this.#thread.takeFailure()
      const refusal = trySend(outgoing, socket, timeout)
      if (!refusal) return
      if (this.#wait(socket, POLLOUT, deadline)) continue
      throw lastErrno() === EAGAIN ? refusal : failure(refusal.syscall ?? 'zmq_send')
    }
  }

  receive(flags: number, isSignalExpected = false): ActorFrame | null | undefined {
    const socket = socketOf(this.#handle, 'source')
    if (!this.#thread.hasFailed && pollSocket(socket, POLLIN, 0) <= 0) {
      const deadline = toDeadline(flags & DONTWAIT ? 0 : timeoutOf(socket, RCVTIMEO))
      if (!this.#wait(socket, POLLIN, deadline)) return handleFailedReceive('zmq_msg_recv')
    }
    // The task sets its failure flag before it sends the failure signal. So if the flag is clear, the next
    // message is an ordinary message, and the caller can receive it directly from the socket
    if (!this.#thread.hasFailed) return undefined
    const signal = Buffer.from(signalFrame(FAILURE_STATUS))
    const data = receiveBytes(socket, DONTWAIT)
    if (data && !data.equals(signal)) return { data, hasMore: hasMoreFrames() }
    if (isSignalExpected) return { data: signal, hasMore: false }
    throw this.#thread.takeFailure()
  }

  /**
   * Waits until the socket is ready or the task has failed, and returns true. After a timeout, an interrupt
   * or an error, returns false with errno set.
   */
  #wait(socket: Pointer, events: number, deadline: number): boolean {
    for (let left = deadline - monotonicTime(); left > 0; left = deadline - monotonicTime()) {
      const ready = waitInterruptibly(
        Math.min(left, CHECK_INTERVAL_MS),
        (slice) => pollSocket(socket, events, slice),
        (count) => count === 0,
      )
      if (ready > 0) return true
      if (ready === -1 || lastErrno() === EINTR) return false
      if (this.#thread.checkForFailure()) return true
    }
    // Poll at least once, so that even a non-blocking call reports a terminating context
    const ready = pollSocket(socket, events, 0)
    if (ready === 0) setErrno(EAGAIN)
    return ready > 0
  }
}

/** Sends without blocking. Returns the error if the pipe is full, or has no peer. */
function trySend(outgoing: Outgoing, socket: Pointer, timeout: number): CzmqError | null {
  writeInteger(socket, SNDTIMEO, 0)
  try {
    outgoing.send(socket)
    return null
  } catch (error) {
    if (error instanceof CzmqError && error.code === 'EAGAIN') return error
    throw error
  } finally {
    writeInteger(socket, SNDTIMEO, timeout)
  }
}

function pollSocket(socket: Pointer, events: number, milliseconds: number): number {
  return poll([{ socket, fd: 0, events, revents: 0 }], milliseconds)
}

function toDeadline(timeout: number): number {
  return timeout < 0 ? Number.POSITIVE_INFINITY : monotonicTime() + timeout
}
