import { platform } from '../../common/platform.ts'
import { bindLazily, inProcess } from '../binding/lazy.ts'
import { lastErrno } from '../library/errno.ts'

/**
 * libzmq aborts the process if the system refuses certain settings. So this module tries each setting first,
 * and then undoes it. It checks only on Linux, because other systems have different rules.
 */

const AF_INET = 2
const SOCK_DGRAM = 2
const SOL_SOCKET = 1
const SO_PRIORITY = 12
const PRIO_PROCESS = 0
const SCHED_FIFO = 1
const SCHED_RR = 2
/** Any thread may enter this policy, but leaving it needs privileges. */
const SCHED_IDLE = 5
/** The lowest nice value, which libzmq asks for. */
const LOWEST_NICE_VALUE = -20
const EPERM = 1
/** The size in bytes of a `cpu_set_t`, which covers 1024 CPUs. */
const CPU_SET_BYTES = 128
const SCHED_DEADLINE = 6
const SCHED_RESET_ON_FORK = 0x40000000

const getFunctions = bindLazily(
  {
    socket: 'int socket(int, int, int)',
    setsockopt: 'int setsockopt(int, int, int, void *, unsigned int)',
    close: 'int close(int)',
    // Probe with the pthread functions, as libzmq does. With musl, sched_setscheduler always fails
    currentThread: 'size_t pthread_self()',
    getScheduling: 'int pthread_getschedparam(size_t, void *, void *)',
    setScheduling: 'int pthread_setschedparam(size_t, int, void *)',
    getNiceness: 'int getpriority(int, unsigned int)',
    setNiceness: 'int setpriority(int, unsigned int, int)',
    maxPriority: 'int sched_get_priority_max(int)',
    getAffinity: 'int sched_getaffinity(int, size_t, void *)',
    setAffinity: 'int sched_setaffinity(int, size_t, void *)',
  },
  inProcess,
)

/** Tries to set this packet priority on a socket; returns 0 or errno. */
export function probePacketPriority(priority: number): number {
  if (!platform.isLinux) return 0
  const { socket, setsockopt, close } = getFunctions()
  const descriptor = socket(AF_INET, SOCK_DGRAM, 0) as number
  if (descriptor < 0) return lastErrno()
  const errno = errnoOf(setsockopt(descriptor, SOL_SOCKET, SO_PRIORITY, Int32Array.of(priority), 4))
  close(descriptor)
  return errno
}

/**
 * Checks whether a libzmq thread could use this policy and priority; returns 0 or errno. The check briefly
 * applies them to the calling thread.
 */
export function probeScheduling(policy: number | undefined, priority: number | undefined): number {
  if (!platform.isLinux) return 0

  const { currentThread, getScheduling, setScheduling } = getFunctions()
  const before = { policy: new Int32Array(1), parameter: new Int32Array(1) }
  getScheduling(currentThread(), before.policy, before.parameter)

  const wanted = policy ?? before.policy[0]
  const isRealTime = wanted === SCHED_FIFO || wanted === SCHED_RR
  if (wanted !== SCHED_IDLE && wanted !== before.policy[0]) {
    const errno = setScheduling(
      currentThread(),
      wanted,
      Int32Array.of(isRealTime ? (priority ?? 0) : 0),
    ) as number
    if (errno !== 0) return errno
    setScheduling(currentThread(), before.policy[0], before.parameter)
  }

  return isRealTime || priority === undefined ? 0 : probeNiceness()
}

function probeNiceness(): number {
  const { getNiceness, setNiceness } = getFunctions()
  const before = getNiceness(PRIO_PROCESS, 0) as number
  // libzmq calls nice(3), which returns the new nice value, and treats a result of -1 as a failure
  if (before + LOWEST_NICE_VALUE === -1) return EPERM
  if (setNiceness(PRIO_PROCESS, 0, LOWEST_NICE_VALUE) === -1) return EPERM
  setNiceness(PRIO_PROCESS, 0, before)
  return 0
}

/** Checks whether a thread can be restricted to these CPUs; returns 0 or errno. */
export function probeAffinity(processors: Iterable<number>): number {
  if (!platform.isLinux) return 0
  const { getAffinity, setAffinity } = getFunctions()
  const before = new Uint8Array(CPU_SET_BYTES)
  if (getAffinity(0, before.length, before) === -1) return lastErrno()
  const errno = errnoOf(setAffinity(0, before.length, toCpuSet(processors)))
  if (errno === 0) setAffinity(0, before.length, before)
  return errno
}

function toCpuSet(processors: Iterable<number>): Uint8Array {
  const mask = new Uint8Array(CPU_SET_BYTES)
  for (const each of processors) mask[each >> 3] = (mask[each >> 3] ?? 0) | (1 << (each & 7))
  return mask
}

/** Whether the system knows a scheduling policy. */
export function isSchedulingPolicy(policy: number): boolean {
  if (!platform.isLinux) return true
  // SCHED_DEADLINE needs parameters that libzmq cannot pass
  return policy !== SCHED_DEADLINE && getFunctions().maxPriority(policy & ~SCHED_RESET_ON_FORK) !== -1
}

function errnoOf(result: number): number {
  return result === -1 ? lastErrno() : 0
}
