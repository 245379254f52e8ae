import { CzmqError } from '../common/errors.ts'
import * as zmq from '../raw/generated/constants.ts'

/**
 * A ZeroMQ context starts its threads when its first socket is created. Thread options that are set later
 * have no effect.
 */

/** The options that must be set before the context starts, with their names for error messages. */
const STARTUP_OPTIONS: ReadonlyMap<number, string> = new Map([
  [zmq.IO_THREADS, 'ioThreads'],
  [zmq.MAX_SOCKETS, 'maxSockets'],
  [zmq.THREAD_PRIORITY, 'threadPriority'],
  [zmq.THREAD_SCHED_POLICY, 'threadSchedulingPolicy'],
  [zmq.THREAD_AFFINITY_CPU_ADD, 'the option THREAD_AFFINITY_CPU_ADD'],
  [zmq.THREAD_AFFINITY_CPU_REMOVE, 'the option THREAD_AFFINITY_CPU_REMOVE'],
  [zmq.THREAD_NAME_PREFIX, 'the option THREAD_NAME_PREFIX'],
])

/** The handles of contexts whose threads have started. */
const startedContexts = new WeakSet<object>()

/** Records that a socket was created in a context. */
export function noteStarted(context: object): void {
  startedContexts.add(context)
}

/** Whether this thread has created a socket in the context. */
export function hasStarted(context: object): boolean {
  return startedContexts.has(context)
}

/**
 * Rejects a context option that cannot be changed after the first socket was created.
 *
 * @throws {@link CzmqError} `EBUSY`
 */
export function refuseLateSetting(context: object, option: number): void {
  const name = STARTUP_OPTIONS.get(option)
  if (name === undefined || !hasStarted(context)) return
  throw new CzmqError(
    'EBUSY',
    `EBUSY: ${name} of a context can only be set before its first socket is created. Set it first, or create a new Context`,
  )
}
