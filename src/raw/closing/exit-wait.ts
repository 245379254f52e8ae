import { inspect } from 'node:util'
import { isMainThread } from 'node:worker_threads'
import { platform } from '../../common/platform.ts'
import { writeToStderr } from '../../common/stderr.ts'
import { monotonicTime } from '../../common/timers.ts'
import { native } from '../binding/native.ts'
import { isPatched } from '../io/libzmq-build.ts'
import { addon, unconfiguredAddon, usedAddon } from '../library/addon.ts'
import { koffi } from '../library/koffi.ts'
import { ABNORMAL_EXIT_TIMEOUT_MS, getLongestLinger } from '../records/chosen-linger.ts'
import type { Pointer } from '../types.ts'
import { startTerminating } from './context-end.ts'
import { isAbnormalExit, isNode, keepsExitCode, noteExit, takeFatalError } from './exit-cause.ts'
import { finishAllAuthentication } from './zap-finish.ts'

/**
 * Makes process exit wait for queued messages. In a normal exit, this module waits for the linger time.
 *
 * An exit after a failure or a signal is called abnormal. It waits only a limited time for sockets with the
 * default linger. The addon does that waiting, because native code can wait after Node has printed an
 * uncaught error, and can detect whether a peer is still reading. `native/threads/context-end.c` uses the
 * same constants as this module.
 */

/** The time in milliseconds for closing connections, in addition to the linger time. */
const GRACE_PERIOD_MS = 1000
/** The delay in milliseconds before a warning is printed and signals are allowed to kill the process. */
const WARNING_DELAY_MS = 500
const WAIT_STEP_MS = 20
const WAITING_MESSAGE =
  'czmq: waiting for queued messages to be delivered. Check that the peer is running and accepts this connection. It must read while this process runs. If C code has opened a socket, close it. The linger of their socket limits this wait.\n'
const DISCARDED_MESSAGE =
  'czmq: queued messages were discarded, because no peer took them. Check that the peer is running and accepts this connection. To wait longer, set linger.\n'

let exitStart = 0
let hasWarned = false
let hasReportedLoss = false
let hasWatches = false
let hasConnectingServers = false
/** CZMQ's own context, if the addon has watched one of its sockets. */
let czmqContext: Pointer | null = null

/** Starts the exit sequence. The `exit` listener calls it before anything is closed. */
export function beginExit(code: unknown): void {
  noteExit(code)
  exitStart = monotonicTime()
  if (isAbnormalExit()) unconfiguredAddon()?.limitExit()
  // A worker may have used the addon, and only a failure or Node's own exit needs the code protected
  const found = keepsExitCode() ? unconfiguredAddon() : usedAddon()
  if (isMainThread) found?.noteExit(keepsExitCode())
  if (hasWatches) addon()?.onWarning(null)
}

/**
 * Whether the addon's last wait finds out from libzmq what is left, so that a wait that gives up need not guess. Bun
 * and Deno may skip that wait.
 */
export function areLossesCounted(): boolean {
  return isNode && addon() !== null && isPatched()
}

/** Prints, once, that no peer has taken the queued messages. */
export function printDiscarded(): void {
  if (hasReportedLoss) return
  hasReportedLoss = true
  const found = addon()
  if (found) found.reportDiscarded()
  else writeToStderr(DISCARDED_MESSAGE)
}

/** Whether this thread's cleanup at exit has begun. */
export function isExiting(): boolean {
  return exitStart > 0
}

/**
 * Records that the addon monitors the handshakes of a socket. Pass the socket's context if it is CZMQ's
 * global context, otherwise null.
 */
export function noteWatch(context: Pointer | null): void {
  hasWatches = true
  czmqContext ??= context
}

/**
 * Records that a socket that authenticates its peers has connected to an endpoint. At exit, its authenticator
 * must keep running, because the peer may start later and still has to receive the queued messages.
 */
export function noteConnectingServer(): void {
  hasConnectingServers = true
}

/** Whether a socket of this thread that authenticates its peers has ever connected to an endpoint. */
export function hasConnectingServer(): boolean {
  return hasConnectingServers
}

/** Whether exit must close the sockets and call {@link waitForServers} before it destroys anything else. */
export function mustWaitForServers(): boolean {
  return hasConnectingServers && addon() !== null
}

/**
 * Waits until closed server sockets with outgoing connections have delivered their messages. In a worker or
 * an abnormal exit, it waits only briefly.
 */
export function waitForServers(): void {
  // A worker's authenticator may also serve the open sockets of other threads
  const waits = isMainThread ? finishAllAuthentication() : []
  const hasEnded = (milliseconds: number): boolean =>
    waits.every((wait) => wait(milliseconds)) && addon()?.awaitWatched(0n, milliseconds) !== false
  if (isMainThread && !isAbnormalExit()) waitUntil(hasEnded, null)
  else hasEnded(WARNING_DELAY_MS)
}

/**
 * Waits for the sockets of CZMQ's global context whose handshakes the addon monitors. This cannot be left to
 * libczmq's exit handler, which would stop the monitors before it waits for the sockets.
 */
export function waitForWatched(): void {
  const context = czmqContext
  if (context && isMainThread)
    waitUntil((milliseconds) => addon()?.awaitWatched(context, milliseconds) !== false, -1)
}

/**
 * Waits for a context that the program no longer refers to. Unless the program has chosen a longer linger, the
 * wait lasts only as long as an abnormal exit would, because the program may have given up on the messages long
 * ago. Returns false if the context has not ended by then.
 *
 * @param linger - The longest linger that the program has chosen for the context's sockets; may be Infinity.
 */
export function waitForCollected(hasEnded: (milliseconds: number) => boolean, linger: number): boolean {
  return waitUntil(hasEnded, null, exitStart + Math.max(ABNORMAL_EXIT_TIMEOUT_MS, linger + GRACE_PERIOD_MS))
}

/**
 * Terminates a context whose sockets are closed, and makes process exit wait for its messages.
 *
 * @param linger - The context's linger; null if each socket has its own.
 */
export function waitAtExit(context: Pointer, linger: number | null): void {
  const exitAddon = isAbnormalExit() && isNode ? addon() : null
  if (exitAddon) {
    exitAddon.endAtExit(context, linger)
    return
  }
  const hasEnded = startTerminating(context)
  if (hasEnded) waitUntil(hasEnded, linger)
  // Without threads, only `awaitWatched` closes the addon's monitors, for which `zmq_ctx_term` waits
  else if (waitUntil((milliseconds) => addon()?.awaitWatched(context, milliseconds) !== false, linger))
    native.zmq_ctx_term(context)
}

/** Returns false if it gives up. */
function waitUntil(
  hasEnded: (milliseconds: number) => boolean,
  linger: number | null,
  deadline = computeDeadline(linger),
): boolean {
  // Count steps instead of reading the clock, so that a stall of the machine does not trigger the warning
  for (let waited = 0; waited < WARNING_DELAY_MS; waited += WAIT_STEP_MS)
    if (hasEnded(WAIT_STEP_MS)) return true

  printFatalError()
  restoreDefaultSignals()
  if (linger === null && deadline === Number.POSITIVE_INFINITY && !hasWarned) {
    hasWarned = true
    const found = addon()
    if (found) found.announceQueues()
    else writeToStderr(WAITING_MESSAGE)
  }

  while (monotonicTime() < deadline)
    if (hasEnded(Math.ceil(Math.min(Math.max(deadline - monotonicTime(), 1), 60_000)))) return true
  if (linger === null && !areLossesCounted()) printDiscarded()
  return false
}

function computeDeadline(linger: number | null): number {
  if (linger !== null)
    return linger < 0 ? Number.POSITIVE_INFINITY : monotonicTime() + linger + GRACE_PERIOD_MS
  return isAbnormalExit()
    ? exitStart + Math.max(ABNORMAL_EXIT_TIMEOUT_MS, getLongestLinger() + GRACE_PERIOD_MS)
    : Number.POSITIVE_INFINITY
}

function printFatalError(): void {
  const fatal = takeFatalError()
  if (fatal) writeToStderr(`${inspect(fatal.error)}\n`)
}

/** Lets SIGHUP, SIGINT and SIGTERM kill the process, because their listeners can no longer run. */
function restoreDefaultSignals(): void {
  if (!isMainThread) return
  for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM'] as const) process.removeAllListeners(signal)
  if (process.pid !== 1 || platform.isWindows) return
  // PID 1, as in a container, ignores signals that have no handler
  const found = addon()
  if (found) found.resetSignals()
  else exitOnSignals()
}

function exitOnSignals(): void {
  const libc = koffi.load(null)
  const exit: unknown = libc.func('void *dlsym(void *, const char *)')(null, '_exit')
  const signal = libc.func('void *signal(int, void *)')
  for (const number of [1, 2, 15]) signal(number, exit)
}
