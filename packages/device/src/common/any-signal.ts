const sources = new WeakMap<AbortSignal, readonly AbortSignal[]>()

/** `AbortSignal.any`, whose result keeps its sources: Node 20 would collect one made by `AbortSignal.timeout`, and never abort it. */
export function anySignal(...signals: AbortSignal[]): AbortSignal {
  const any = AbortSignal.any(signals)
  sources.set(any, signals)
  return any
}
