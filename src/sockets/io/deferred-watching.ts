import { setImmediate } from '../../common/timers.ts'

/** The queued callbacks, one per socket. They must not throw. */
const pendingCallbacks = new Set<() => void>()
let isScheduled = false

/**
 * Calls `watch`, which starts a socket's watcher, at the end of this event loop iteration. A watcher could
 * not report anything before then anyway. A socket that only sends a message and is closed then never needs a
 * watcher, which saves a tenth of its CPU time.
 */
export function deferWatch(watch: () => void): void {
  if (!isScheduled) setImmediate(runCallbacks)
  isScheduled = true
  pendingCallbacks.add(watch)
}

/** Cancels a callback, so that a closed socket and its context can be garbage-collected. */
export function cancelDeferredWatch(watch: () => void): void {
  pendingCallbacks.delete(watch)
}

function runCallbacks(): void {
  isScheduled = false
  const all = [...pendingCallbacks]
  pendingCallbacks.clear()
  for (const watch of all) watch()
}
