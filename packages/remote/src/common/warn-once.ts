/** The number of different warnings that are emitted for one code and source, which bounds log and memory. */
const MAX_WARNINGS = 100

interface WarningOptions {
  type: string
  code: `CZMQ_REMOTE_${string}`
  detail?: string
  /** The object that the warning is about. Each source warns independently. Default: the process. */
  source?: object
  /** Tells apart warnings with the same code and source. */
  key?: string
}

const emitted = new WeakMap<object, Map<string, Set<string>>>()

/** Emits a process warning, unless one with the same code, source and key has been emitted. */
export function warnOnce(text: string, { source = process, key = '', ...options }: WarningOptions): void {
  const keysByCode = emitted.get(source) ?? new Map<string, Set<string>>()
  const keys = keysByCode.get(options.code) ?? new Set<string>()
  if (keys.has(key) || keys.size >= MAX_WARNINGS) return
  emitted.set(source, keysByCode.set(options.code, keys.add(key)))
  process.emitWarning(text, options)
}
