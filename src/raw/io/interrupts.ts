import { isMainThread } from 'node:worker_threads'
import { clearTimeout, monotonicTime, setTimeout } from '../../common/timers.ts'
import { native } from '../binding/native.ts'
import { addon } from '../library/addon.ts'
import type { Addon } from '../library/addon-interface.ts'
import { type DataSymbols, dataProperty, dataSymbols } from '../library/data-symbols.ts'
import { library } from '../library/library.ts'

/**
 * Makes SIGINT and SIGTERM set CZMQ's interrupt flags, `zsys_interrupted` and `zctx_interrupted`. A Node
 * listener cannot do that, because it does not run while the program blocks. So the addon installs a native
 * signal handler, which sets the flags and then calls libuv's handler. Without the addon, CZMQ's own handler
 * replaces libuv's, unless the program has its own listeners for these signals.
 */

const SIGNALS: readonly (string | symbol)[] = ['SIGINT', 'SIGTERM']

interface Handler {
  /** Returns the number of signals that have set the flags. */
  count: () => number
  remove: () => void
}

let handler: Handler | null = null
let catcherCount = 0
/** The value of `handler.count()` when the program last noticed a signal. */
let seenCount = 0
/** The number of handled signals for which the JavaScript listener has already run. */
let listenedCount = 0

/** Returns the addon, unless `CZMQ_EVENT_LOOP` excludes it. */
export function signalAddon(): Addon | null {
  return process.env.CZMQ_EVENT_LOOP === 'poll' ? null : addon()
}

/** Starts catching SIGINT and SIGTERM. Returns a function that undoes this call. */
export function catchInterrupts(): () => void {
  let isCatching = isMainThread
  if (isCatching && catcherCount++ === 0) install()
  return () => {
    if (isCatching && --catcherCount === 0) uninstall()
    isCatching = false
  }
}

function install(): void {
  const found = signalAddon()
  for (const signal of SIGNALS) process.on(signal, onInterrupt)
  handler = found ? installAddonHandler(found) : installCzmqHandler()
  markInterruptSeen()
  listenedCount = seenCount
}

function uninstall(): void {
  removeHandler()
  for (const signal of SIGNALS) process.off(signal, onInterrupt)
}

function removeHandler(): void {
  handler?.remove()
  handler = null
}

function installAddonHandler(found: Addon): Handler {
  found.catchInterrupts(BigUint64Array.from(dataSymbols, (name) => library().address(name) ?? 0n))
  return { count: found.interruptCount, remove: () => found.catchInterrupts(null) }
}

function installCzmqHandler(): Handler | null {
  if (process.env.ZSYS_SIGHANDLER === 'false') return null
  if (SIGNALS.some((signal) => process.listenerCount(signal) > 1)) return null
  // After zsys_handler_set(NULL), zsys_catch_interrupts does nothing until some handler has been set. So set
  // a harmless function as the handler first
  native.zsys_handler_set(library().address('zmq_errno'))
  native.zsys_catch_interrupts()
  const onNewListener = (name: string | symbol) => SIGNALS.includes(name) && removeHandler()
  process.on('newListener', onNewListener)
  const remove = () => {
    process.off('newListener', onNewListener)
    native.zsys_handler_reset()
  }
  return { count: dataProperty('zsys_interrupted').get as () => number, remove }
}

const flags = dataSymbols.map(interruptProperty)

/**
 * The Node listener for SIGINT and SIGTERM, which sets the interrupt flags. If the native handler has already
 * set them for this signal, they are left alone, because the program may have cleared them since.
 */
function onInterrupt(): void {
  if (handler && listenedCount < handler.count()) listenedCount++
  else for (const each of flags) each.set?.(1)
  markInterruptSeen()
}

/**
 * Whether `listener` was added by {@link catchInterrupts} and has nothing to do, because a native handler
 * sets the flags.
 */
export function isIdleInterruptListener(listener: unknown): boolean {
  return listener === onInterrupt && handler !== null
}

/**
 * Whether a signal has set the interrupt flags without the program noticing. The program notices when it
 * reads a flag or a wait is interrupted.
 */
export function hasUnseenInterrupt(): boolean {
  return handler !== null && handler.count() > seenCount
}

/** Records that the program has noticed all signals so far. */
export function markInterruptSeen(): void {
  seenCount = handler?.count() ?? 0
  takeTermination()
}

/** How many of each of {@link SIGNALS} the program has noticed since that signal got its first listener. */
const noticedCounts = new Uint32Array(SIGNALS.length)
let terminationAddon: Addon | null | undefined

/**
 * For this long after a signal, a further one is taken for its copy. Ctrl-C reaches the whole process group,
 * and a parent such as npm or `node --watch` also forwards it.
 */
const COPY_PERIOD_MS = 500
let copyPeriod: { readonly end: number; readonly timer: NodeJS.Timeout } | null = null

/**
 * Whether SIGINT or SIGTERM has arrived, and neither a wait nor a listener has reported it to the program.
 * The signal then counts as noticed. The result is false for a copy, and always without the addon.
 */
export function takeTermination(): boolean {
  if (!isMainThread || !hasListeners()) return false

  if (terminationAddon === undefined) {
    terminationAddon = signalAddon()
    process.on('newListener', resetNoticedCount)
  }

  const before = sumNoticedCounts()
  const isNew = terminationAddon?.takeTermination(noticedCounts) === true
  if (copyPeriod !== null) {
    // Even if the period is over, a signal that is found now may have arrived within it
    endExpiredCopyPeriod()
    return false
  }
  if (sumNoticedCounts() > before) startCopyPeriod()
  return isNew
}

/** Whether a parent may still forward a signal that the program has just noticed. */
export function expectsSignalCopy(): boolean {
  return copyPeriod !== null && monotonicTime() < copyPeriod.end
}

/** Lets signals count again if the time for copies is over. Call it only if no copy can be unnoticed. */
export function endExpiredCopyPeriod(): void {
  if (!expectsSignalCopy()) endCopyPeriod()
}

function startCopyPeriod(): void {
  const timer = setTimeout(endCopyPeriod, COPY_PERIOD_MS).unref()
  copyPeriod = { end: monotonicTime() + COPY_PERIOD_MS, timer }
}

function endCopyPeriod(): void {
  clearTimeout(copyPeriod?.timer)
  copyPeriod = null
}

function sumNoticedCounts(): number {
  return (noticedCounts[0] ?? 0) + (noticedCounts[1] ?? 0)
}

/** For a signal's first listener, Node creates a new libuv handle, which counts from 0. */
function resetNoticedCount(name: string | symbol): void {
  const index = SIGNALS.indexOf(name)
  if (index === -1 || process.listenerCount(name) > 0) return
  if (noticedCounts[index] !== 0 || !hasListeners()) endCopyPeriod()
  noticedCounts[index] = 0
}

function hasListeners(): boolean {
  return process.listenerCount('SIGINT') + process.listenerCount('SIGTERM') > 0
}

/** Returns the descriptor of an interrupt flag's property on `C`. */
export function interruptProperty(name: keyof DataSymbols): PropertyDescriptor {
  const { get, set } = dataProperty(name)
  return {
    enumerable: true,
    get: () => {
      const value = get?.() as number
      if (value !== 0) markInterruptSeen()
      return value
    },
    set: (value: number) => {
      set?.(value)
      markInterruptSeen()
    },
  }
}
