/** Each begins to watch one socket, and does not throw. */
const waiting = new Set<() => void>()

/**
 * Begins to watch a socket at the end of this turn of the event loop, which cannot report anything earlier. A socket that only sends a
 * message and is then closed needs no watcher, which would add a tenth to the CPU time of making and closing it.
 */
export function atEndOfTurn(watch: () => void): void {
  if (waiting.size === 0) setImmediate(watchAll)
  waiting.add(watch)
}

function watchAll(): void {
  const all = [...waiting]
  waiting.clear()
  for (const watch of all) watch()
}
