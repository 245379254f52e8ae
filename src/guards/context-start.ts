import { CzmqError } from '../common/errors.ts'
import * as zmq from '../raw/generated/constants.ts'

/** A 0MQ context starts its threads with its first socket. What it is told about them later has no effect. */

/** By their names as properties of a `Context`; the others can only be set by their number. */
const BEFORE_START: ReadonlyMap<number, string> = new Map([
  [zmq.IO_THREADS, 'ioThreads'],
  [zmq.MAX_SOCKETS, 'maxSockets'],
  [zmq.THREAD_PRIORITY, 'threadPriority'],
  [zmq.THREAD_SCHED_POLICY, 'threadSchedulingPolicy'],
  [zmq.THREAD_AFFINITY_CPU_ADD, 'the option THREAD_AFFINITY_CPU_ADD'],
  [zmq.THREAD_AFFINITY_CPU_REMOVE, 'the option THREAD_AFFINITY_CPU_REMOVE'],
  [zmq.THREAD_NAME_PREFIX, 'the option THREAD_NAME_PREFIX'],
])

/** Contexts whose threads run, by their handles. */
const started = new WeakSet<object>()

/** Remembers that a socket was made in a context. */
export function noteStarted(context: object): void {
  started.add(context)
}

/** Whether this thread has made a socket in a context. */
export function hasStarted(context: object): boolean {
  return started.has(context)
}

/**
 * Refuses an option of a context that comes too late.
 *
 * @throws {@link CzmqError} `EBUSY`
 */
export function refuseLateSetting(context: object, option: number): void {
  const name = BEFORE_START.get(option)
  if (name === undefined || !hasStarted(context)) return
  throw new CzmqError(
    'EBUSY',
    `EBUSY: ${name} of a context can only be set before its first socket is created. Set it first, or create a new Context`,
  )
}
