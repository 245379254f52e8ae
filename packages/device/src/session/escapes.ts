const ESCAPE = '\x1b'
/**
 * Matches an escape sequence. For `ESC [` sequences, the groups capture the parameters and the final
 * character.
 */
export const ESCAPE_SEQUENCE: string = [
  String.raw`${ESCAPE}\[([0-?]*)[ -/]*([@-~])`,
  String.raw`${ESCAPE}\][^\x07${ESCAPE}]*(?:\x07|${ESCAPE}\\)`,
  `${ESCAPE}[()*+#%][0-~]`,
  // `ESC _` is not treated as a sequence. The prompt that `shell-prompt.ts` sets starts with "_", and may
  // follow output that ends with ESC
  String.raw`${ESCAPE}[0-Z\\^\x60a-~]`,
].join('|')
const INVISIBLE_SEQUENCE = new RegExp(String.raw`${ESCAPE_SEQUENCE}|[\x00\x07]`, 'g')
/** Matches an incomplete sequence at the end of the text. */
const UNFINISHED_SEQUENCE = new RegExp(
  String.raw`${ESCAPE}(?:\][^\x07${ESCAPE}]*${ESCAPE}?|\[[0-?]*[ -/]*|[()*+#%])?$`,
)
/**
 * Matches the sequences "next line", "index" and "insert line", which ProCurve switches send instead of a
 * line feed.
 */
const LINE_BREAK = new RegExp(String.raw`^${ESCAPE}(?:[DE]|\[\d*[EL])$`)
/** The maximum length of an incomplete sequence. A longer one is treated as text. */
const MAX_SEQUENCE_LENGTH = 4096

/** Returns whether an escape sequence starts a new line. */
export function isLineBreak(sequence: string): boolean {
  return LINE_BREAK.test(sequence)
}

/** Removes escape sequences. Those that begin a new line become line breaks. */
export function stripEscapes(text: string): string {
  return text.replace(INVISIBLE_SEQUENCE, (sequence) => (isLineBreak(sequence) ? '\r\n' : ''))
}

/** Returns the index of a trailing incomplete escape sequence, or the length of the text if there is none. */
export function findUnfinishedEscape(text: string): number {
  const end = text.slice(-MAX_SEQUENCE_LENGTH)
  const at = end.includes(ESCAPE) ? end.search(UNFINISHED_SEQUENCE) : -1
  return at < 0 ? text.length : text.length - end.length + at
}
