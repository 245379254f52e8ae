interface Listener {
  readonly callbacks: Set<() => void>
  readonly run: () => void
}

const listeners = new WeakMap<AbortSignal, Listener>()

/**
 * Calls a function when a signal is aborted. All callbacks for a signal share one listener, because Node.js
 * warns about more than ten.
 *
 * @returns a function that removes the callback
 */
export function onAbort(signal: AbortSignal, callback: () => void): () => void {
  const { callbacks, run } = listeners.get(signal) ?? addSharedListener(signal)
  callbacks.add(callback)
  return () => {
    if (!callbacks.delete(callback) || callbacks.size > 0) return
    // Node.js keeps a signal of AbortSignal.any alive for as long as it has a listener
    signal.removeEventListener('abort', run)
    listeners.delete(signal)
  }
}

function addSharedListener(signal: AbortSignal): Listener {
  const callbacks = new Set<() => void>()
  const run = () => {
    for (const each of [...callbacks]) each()
  }
  signal.addEventListener('abort', run, { once: true })
  listeners.set(signal, { callbacks, run })
  return { callbacks, run }
}
