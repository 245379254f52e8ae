import { Cancelled, type RemoteError, Timeout } from './errors.ts'

/** Calls inside of a call whose time is over were not cancelled by anybody. */
export function abortedBy(cause: unknown): RemoteError {
  if (cause instanceof Timeout) return new Timeout(cause.message, { cause })
  return new Cancelled('The call was cancelled', { cause })
}

/** Who waits for a signal: Node warns of a leak when a signal has many listeners, so it gets one for all calls. */
const aborting = new WeakMap<AbortSignal, Set<() => void>>()

/** Calls back when the signal comes. Returns how to stop that. */
export function onAbort(signal: AbortSignal, callback: () => void): () => void {
  const callbacks = aborting.get(signal) ?? listenTo(signal)
  callbacks.add(callback)
  return () => callbacks.delete(callback)
}

function listenTo(signal: AbortSignal): Set<() => void> {
  const callbacks = new Set<() => void>()
  const abort = (): void => {
    for (const each of [...callbacks]) each()
  }
  signal.addEventListener('abort', abort, { once: true })
  aborting.set(signal, callbacks)
  return callbacks
}

const sources = new WeakMap<AbortSignal, readonly AbortSignal[]>()

/** `AbortSignal.any`, whose result keeps its sources: Node 20 would collect one made by `AbortSignal.timeout`, and never abort it. */
export function anySignal(...signals: AbortSignal[]): AbortSignal {
  const any = AbortSignal.any(signals)
  sources.set(any, signals)
  return any
}
