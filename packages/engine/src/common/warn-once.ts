const emittedKeys = new Set<string>()

/** Emits a process warning, unless this program has already emitted one with the same `key`. */
export function warnOnce(code: `CZMQ_ENGINE_${string}`, text: string, key: string = code): void {
  if (emittedKeys.has(key)) return
  emittedKeys.add(key)
  process.emitWarning(text, { code })
}
