import { Cancelled, type RemoteError, Timeout } from './errors.ts'

/** Returns the error for an aborted call: `Timeout` if an outer call has timed out, otherwise `Cancelled`. */
export function createAbortError(cause: unknown): RemoteError {
  if (cause instanceof Timeout) return new Timeout(cause.message, { cause })
  return new Cancelled('The call was cancelled', { cause })
}

/**
 * The callbacks for one signal. They share one listener, because Node warns of a leak if a signal has many.
 */
interface AbortListeners {
  readonly callbacks: Set<() => void>
  readonly abort: () => void
}

const listenersBySignal = new WeakMap<AbortSignal, AbortListeners>()

/** Calls `callback` when the signal is aborted. Returns a function that removes the callback. */
export function onAbort(signal: AbortSignal, callback: () => void): () => void {
  const { callbacks, abort } = listenersBySignal.get(signal) ?? listenTo(signal)
  callbacks.add(callback)
  return () => {
    if (!callbacks.delete(callback) || callbacks.size > 0) return
    // Node keeps a signal of AbortSignal.any alive for as long as it has a listener
    signal.removeEventListener('abort', abort)
    listenersBySignal.delete(signal)
  }
}

function listenTo(signal: AbortSignal): AbortListeners {
  const callbacks = new Set<() => void>()
  const abort = (): void => {
    for (const each of [...callbacks]) each()
  }
  signal.addEventListener('abort', abort, { once: true })
  const listeners = { callbacks, abort }
  listenersBySignal.set(signal, listeners)
  return listeners
}

/** Removes the abort listeners of streams that were garbage-collected. */
const listenerFinalizer = new FinalizationRegistry<() => void>((remove) => remove())

/**
 * Aborts a stream when the signal is aborted, or at once if it already is. The signal does not keep the
 * stream alive. Returns a function that stops listening.
 */
export function abortWeakly(signal: AbortSignal, stream: { abort(error: Error): void }): () => void {
  const reference = new WeakRef(stream)
  const abort = (): void => reference.deref()?.abort(createAbortError(signal.reason))
  if (signal.aborted) {
    abort()
    return () => undefined
  }
  const remove = onAbort(signal, abort)
  listenerFinalizer.register(stream, remove, reference)
  return () => {
    remove()
    listenerFinalizer.unregister(reference)
  }
}

const sourcesBySignal = new WeakMap<AbortSignal, readonly AbortSignal[]>()

/**
 * Like `AbortSignal.any`, but the returned signal keeps the given signals alive. Otherwise Node 20 may
 * garbage-collect a given signal from `AbortSignal.timeout`, and the timeout would never fire.
 */
export function anySignal(...signals: AbortSignal[]): AbortSignal {
  const any = AbortSignal.any(signals)
  sourcesBySignal.set(any, signals)
  return any
}
