/** Callbacks that each start the watcher of one socket. They must not throw. */
const waiting = new Set<() => void>()

/**
 * Starts a socket's watcher at the end of this event loop iteration; it could not report anything earlier. A
 * socket that only sends a message and is closed then needs no watcher, which saves a tenth of its CPU time.
 */
export function atEndOfIteration(watch: () => void): void {
  if (waiting.size === 0) setImmediate(watchAll)
  waiting.add(watch)
}

function watchAll(): void {
  const all = [...waiting]
  waiting.clear()
  for (const watch of all) watch()
}
