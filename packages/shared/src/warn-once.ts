/** The number of different warnings that are emitted for one code and source, which bounds log and memory. */
const MAX_WARNINGS = 100

interface WarningOptions {
  type?: string
  code: `CZMQ_${string}`
  detail?: string
  /** The object that the warning is about. Each source warns independently. Default: the process. */
  source?: object
  /** Tells apart warnings with the same code and source. */
  key?: string
}

const emitted = new WeakMap<object, Map<string, Set<string>>>()

/** Emits a process warning, unless one with the same code, source and key has been emitted. */
export function warnOnce(text: string, options: WarningOptions): void {
  const { source, key, ...fields } = options
  if (isFirstWarning(options)) process.emitWarning(text, fields)
}

/** Records a warning, and returns whether it should be emitted. */
export function isFirstWarning({ code, source = process, key = '' }: WarningOptions): boolean {
  const keys = emitted.getOrInsertComputed(source, () => new Map()).getOrInsertComputed(code, () => new Set())
  if (keys.has(key) || keys.size >= MAX_WARNINGS) return false
  keys.add(key)
  return true
}
