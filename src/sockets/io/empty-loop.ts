// Reports that the event loop has nothing left to do, so that the thread is about to exit by itself.

const listeners = new Set<() => void>()

/** Calls `listener` each time that the event loop runs empty. Returns a function that removes it. */
export function onEmptyLoop(listener: () => void): () => void {
  // It goes first, because a listener of the program may call `process.exit`
  if (listeners.size === 0) process.prependListener('beforeExit', callListeners)
  listeners.add(listener)

  return () => {
    listeners.delete(listener)
    if (listeners.size === 0) process.off('beforeExit', callListeners)
  }
}

function callListeners(): void {
  for (const listener of listeners) listener()
}
