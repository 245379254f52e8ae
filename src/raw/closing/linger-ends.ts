// Records until when the closed sockets of a context linger, and reports if a default linger has discarded messages.

import { getEnvironmentData, isMainThread, setEnvironmentData } from 'node:worker_threads'
import { SharedMemory } from '../../common/shared-memory.ts'
import { monotonicTime } from '../../common/timers.ts'
import { native } from '../binding/native.ts'
import { isPatched } from '../io/libzmq-build.ts'
import { addon } from '../library/addon.ts'
import { library } from '../library/library.ts'
import { toDuration } from '../records/chosen-linger.ts'
import type { Pointer } from '../types.ts'
import { type Ending, isDefaultLinger } from './ending.ts'
import { printDiscarded, waitAtExit } from './exit-wait.ts'

/** Monotonic times in milliseconds, in memory that a context shares with its shadows and its threads. */
export type LingerEnds = Float64Array

interface SharedEnds {
  readonly underlying: Pointer | null
  readonly ends: LingerEnds
}

const ENVIRONMENT_KEY = 'czmq:linger-ends'
const LAST_END = 0
const LAST_DEFAULT_END = 1
/** The longest finite linger, about 25 days. */
const MAX_LINGER_MS = 2 ** 31 - 1
/** The limits for inferring a loss, as in `native/threads/losses.c`. */
const MIN_WAIT_MS = 100
const MAX_DELAY_MS = 500
const TIMER_ERROR_MS = 5

let globalEnds: LingerEnds | undefined
let hasDiscarded: (() => number) | undefined

export function createLingerEnds(): LingerEnds {
  return new Float64Array(new SharedMemory(2 * Float64Array.BYTES_PER_ELEMENT))
}

/** Returns this thread's times for CZMQ's global context. */
export function getGlobalLingerEnds(): LingerEnds {
  globalEnds ??= createLingerEnds()
  return globalEnds
}

/** Waits at exit for CZMQ's global context in Bun, which skips the exit handler of libczmq that does so. */
export function waitForGlobalContext(): void {
  if (!process.versions.bun || !isMainThread || !globalEnds) return
  const start = monotonicTime()
  const linger = extendLinger(0, globalEnds)
  const context = linger === 0 ? null : native.zsys_init()
  if (context) waitAtExit(context, linger)
  reportDiscarded(globalEnds, start)
}

/** Passes a context's times to the worker that starts next. */
export function shareLingerEnds(underlying: Pointer | null, ends: LingerEnds): void {
  setEnvironmentData(ENVIRONMENT_KEY, { underlying, ends } satisfies SharedEnds)
}

/** Returns the times that this worker's parent has passed for a ZeroMQ context, or new ones. */
export function inheritLingerEnds(underlying: Pointer): LingerEnds {
  const shared = getEnvironmentData(ENVIRONMENT_KEY) as SharedEnds | undefined
  return shared?.underlying === underlying ? shared.ends : createLingerEnds()
}

/** Records that a socket is being closed. */
export function noteLingering(ends: LingerEnds, ending: Ending): void {
  const end = monotonicTime() + toDuration(ending.milliseconds)
  ends[LAST_END] = Math.max(ends[LAST_END] ?? 0, end)
  if (isDefaultLinger(ending)) ends[LAST_DEFAULT_END] = Math.max(ends[LAST_DEFAULT_END] ?? 0, end)
}

/** Whether a socket has been closed with the default linger. */
export function hasDefaultLinger(ends: LingerEnds): boolean {
  return (ends[LAST_DEFAULT_END] ?? 0) > 0
}

/** Returns a context's linger, or the time for which its closed sockets may still linger if that is longer. */
export function extendLinger(linger: number, ends: LingerEnds): number {
  const left = Math.ceil((ends[LAST_END] ?? 0) - monotonicTime())
  if (linger < 0 || left === Number.POSITIVE_INFINITY) return -1
  return Math.min(Math.max(linger, left), MAX_LINGER_MS)
}

/** Reports discarded messages, once. Call it after a wait for a context that began at the time `start`. */
export function reportDiscarded(ends: LingerEnds, start: number): void {
  const end = ends[LAST_DEFAULT_END] ?? 0
  if (end === 0) return
  if (isPatched() ? hasUnreportedLoss() : hasWaitedUntil(end, start)) printDiscarded()
}

/** The addon reports a loss as soon as it happens. */
function hasUnreportedLoss(): boolean {
  if (addon()) return false
  hasDiscarded ??= library().handle.func('int zmq_has_discarded()') as () => number
  return hasDiscarded() === 1
}

/**
 * An unpatched libzmq reports nothing, but it waits until the end of a linger only if messages are left, or if a peer
 * never answers the handshake.
 */
function hasWaitedUntil(end: number, start: number): boolean {
  const delay = monotonicTime() - end
  return start + MIN_WAIT_MS < end && delay >= -TIMER_ERROR_MS && delay <= MAX_DELAY_MS
}
