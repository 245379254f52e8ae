const sourceSignals = new WeakMap<AbortSignal, readonly AbortSignal[]>()

/**
 * Like `AbortSignal.any`, but keeps the source signals alive. Otherwise Node 20 garbage-collects a source
 * created by `AbortSignal.timeout`, and the timeout never fires.
 */
export function anySignal(...signals: AbortSignal[]): AbortSignal {
  const any = AbortSignal.any(signals)
  sourceSignals.set(any, signals)
  return any
}
