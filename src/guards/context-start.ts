import { CzmqError } from '../common/errors.ts'
import type { ContextStartup } from '../raw/compat/context-startup.ts'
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

/**
 * Rejects a context option that cannot be changed after the first socket was created. Several threads may run the
 * same code, so an option may be set again to the value that it has.
 *
 * @throws {@link CzmqError} `EBUSY`
 */
export function refuseLateSetting(startup: ContextStartup, option: number, value: number): void {
  const name = STARTUP_OPTIONS.get(option)
  if (name === undefined || !startup.hasStarted || startup.hasOption(option, value)) return
  throw new CzmqError(
    'EBUSY',
    `EBUSY: ${name} of a context can only be set before its first socket or authenticator is created, in any thread. Set it first, or create a new Context`,
  )
}
