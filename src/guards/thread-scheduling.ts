import { CzmqError, errnoName, invalidValue } from '../common/errors.ts'
import type { ContextStartup } from '../raw/compat/context-startup.ts'
import {
  THREAD_AFFINITY_CPU_ADD,
  THREAD_AFFINITY_CPU_REMOVE,
  THREAD_PRIORITY,
  THREAD_SCHED_POLICY,
} from '../raw/generated/constants.ts'
import { isSchedulingPolicy, probeAffinity, probeScheduling } from '../raw/system/privileges.ts'

/**
 * The scheduling options of a context's threads. libzmq applies them when the first socket is created, and
 * aborts if the system refuses: `Operation not permitted (thread.cpp:353)`.
 */

interface Scheduling {
  policy?: number
  priority?: number
  readonly processors: Set<number>
}

const schedulingByContext = new WeakMap<object, Scheduling>()

/**
 * Records a scheduling option of a context, and ignores other options.
 *
 * @throws TypeError `ERR_INVALID_ARG_VALUE` for a policy that the system does not know.
 */
export function noteScheduling(context: object, option: number, value: number): void {
  if (option === THREAD_SCHED_POLICY && !isSchedulingPolicy(value))
    throw invalidValue('threadSchedulingPolicy', `must be a policy that the system knows. Received ${value}`)
  const known = schedulingByContext.get(context) ?? { processors: new Set() }
  if (option === THREAD_SCHED_POLICY) known.policy = value
  else if (option === THREAD_PRIORITY) known.priority = value
  else if (option === THREAD_AFFINITY_CPU_ADD) known.processors.add(value)
  else if (option === THREAD_AFFINITY_CPU_REMOVE) known.processors.delete(value)
  else return
  schedulingByContext.set(context, known)
}

/**
 * Throws if the system would refuse the scheduling options of a context.
 *
 * @throws {@link CzmqError} `EPERM`, `EINVAL`
 */
export function refuseScheduling(context: object, startup: ContextStartup): void {
  const known = schedulingByContext.get(context)
  if (!known || startup.hasStarted) return
  const errno = probeScheduling(known.policy, known.priority)
  if (errno !== 0) throw createSchedulingError(errno, 'threadPriority and threadSchedulingPolicy')
  const unusable = known.processors.size > 0 ? probeAffinity(known.processors) : 0
  if (unusable !== 0) throw createSchedulingError(unusable, 'the CPU affinity')
}

function createSchedulingError(errno: number, what: string): CzmqError {
  const code = errnoName(errno)
  const advice = code === 'EPERM' ? 'This needs the capability CAP_SYS_NICE' : 'The values are incompatible'
  return new CzmqError(code, `${code}: the system refuses ${what} of this context. ${advice}.`, { errno })
}
