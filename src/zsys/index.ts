/**
 * Process-wide settings: the defaults of `zsock` sockets, CZMQ's log, signals and versions. CZMQ's global
 * context (`zctx.global()`), which `zsock` and the actors use, exists from loading the library until the
 * process exits.
 *
 * These functions are only in `C`, because Node has equivalents:
 *
 * - `zsys_file_…` and `zsys_dir_…`: use `node:fs`.
 * - `zsys_udp_…`: use `node:dgram`.
 * - `zsys_sprintf` and similar: use template strings or `util.format`.
 * - `zsys_daemonize` and `zsys_run_as`: use `child_process.spawn` with `detached`, and `process.setuid`.
 *
 * These are only in `C`, because they cannot be made safe or are internal to CZMQ:
 *
 * - `zsys_shutdown` terminates the context for every thread.
 * - `zsys_handler_…` and C's `zsys_catch_interrupts` replace Node's signal handlers.
 * - `zsys_set_thread_sched_policy`, `zsys_set_thread_priority` and `zsys_thread_affinity_…` take effect with
 *   the first socket. If the system refuses the setting then, libzmq aborts the process.
 * - `zsys_socket`, `zsys_close` and `zsys_create_pipe` are internal.
 *
 * @example
 * ```ts
 * const release = zsys.catchInterrupts()
 * zsys.setLogstream('stderr')
 * zsys.info('ready on ' + zsys.hostname())
 * release()
 * ```
 *
 * @module
 */

export type { Version } from '../common/version.ts'
export { maxMsgsz, setIoThreads, setMaxMsgsz, setMaxSockets, socketLimit } from './context.ts'
export {
  autoUseFd,
  ipv6,
  pipehwm,
  setAutoUseFd,
  setIpv6,
  setLinger,
  setPipehwm,
  setRcvhwm,
  setSndhwm,
} from './defaults.ts'
export { catchInterrupts, interrupted, setInterrupted } from './interrupts.ts'
export {
  debug,
  error,
  info,
  type LogStream,
  notice,
  setLogident,
  setLogsender,
  setLogstream,
  setLogsystem,
  warning,
} from './log.ts'
export {
  interface,
  ipv6Address,
  ipv6McastAddress,
  setInterface,
  setIpv6Address,
  setIpv6McastAddress,
} from './network.ts'
export { hasCurve, hostname, init, sockname, version } from './system.ts'
