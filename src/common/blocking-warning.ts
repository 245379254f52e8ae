const reportedMessages = new Set<string>()

/** Emits a warning once in this thread, and at once: a program with blocking calls may never reach the next tick. */
export function warnOnceNow(code: string, message: string): void {
  if (reportedMessages.has(message)) return
  reportedMessages.add(message)
  const warning = Object.assign(new Error(message), { name: 'CzmqWarning', code })
  if (!process.emit('warning', warning)) process.emitWarning(warning)
}
