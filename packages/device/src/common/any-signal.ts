const sources = new WeakMap<AbortSignal, readonly AbortSignal[]>()

/**
 * Like `AbortSignal.any`, but keeps the sources alive. Node 20 would garbage-collect a source from
 * `AbortSignal.timeout`, and the result would never abort.
 */
export function anySignal(...signals: AbortSignal[]): AbortSignal {
  const any = AbortSignal.any(signals)
  sources.set(any, signals)
  return any
}
