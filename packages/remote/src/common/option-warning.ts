const warnedTexts = new Set<string>()
const MAX_WARNINGS = 100

/** Emits an `OptionWarning` about an option that has no effect, once for each text. */
export function warnOfOption(text: string): void {
  if (warnedTexts.has(text) || warnedTexts.size >= MAX_WARNINGS) return
  warnedTexts.add(text)
  process.emitWarning(text, { type: 'OptionWarning' })
}
