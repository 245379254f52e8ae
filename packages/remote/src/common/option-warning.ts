const warned = new Set<string>()
const MOST_WARNED = 100

/** Emits an `OptionWarning` about an option that has no effect, once for each text. */
export function warnOfOption(text: string): void {
  if (warned.has(text) || warned.size >= MOST_WARNED) return
  warned.add(text)
  process.emitWarning(text, { type: 'OptionWarning' })
}
