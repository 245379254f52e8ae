/** Limits the memory used if a program generates names dynamically. */
const MAX_MESSAGES_PER_CODE = 1000

const emittedMessages = new Map<string, Set<string>>()

/** Emits a process warning, unless this program has already emitted the same one. */
export function warnOnce(code: `CZMQ_DEVICE_${string}`, message: string): void {
  const emitted = emittedMessages.get(code) ?? new Set()
  if (emitted.has(message) || emitted.size >= MAX_MESSAGES_PER_CODE) return
  emittedMessages.set(code, emitted.add(message))
  process.emitWarning(message, { code })
}
