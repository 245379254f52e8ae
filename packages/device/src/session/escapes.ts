const ESCAPE = '\x1b'
/** An escape sequence. Of those that begin with `ESC [`, the groups are the parameters and the final character. */
export const SEQUENCE: string = [
  String.raw`${ESCAPE}\[([0-?]*)[ -/]*([@-~])`,
  String.raw`${ESCAPE}\][^\x07${ESCAPE}]*(?:\x07|${ESCAPE}\\)`,
  `${ESCAPE}[()*+#%][0-~]`,
  // Not "_", with which the prompt of a shell begins behind an output that ends with an escape character
  String.raw`${ESCAPE}[0-Z\\^\x60a-~]`,
].join('|')
const INVISIBLE = new RegExp(String.raw`${SEQUENCE}|[\x00\x07]`, 'g')
/** The beginning of a sequence whose end has not been received yet. */
const UNFINISHED = new RegExp(
  String.raw`${ESCAPE}(?:\][^\x07${ESCAPE}]*${ESCAPE}?|\[[0-?]*[ -/]*|[()*+#%])?$`,
)
/** Next line, index, and insert line: ProCurve switches send them instead of a line feed. */
const LINE_BREAK = new RegExp(String.raw`^${ESCAPE}(?:[DE]|\[\d*[EL])$`)
/** A sequence that is longer is taken for text. */
const LONGEST = 4096

/** Does this escape sequence begin a new line? */
export function isLineBreak(sequence: string): boolean {
  return LINE_BREAK.test(sequence)
}

/** Removes escape sequences. Those that begin a new line become line breaks. */
export function clean(text: string): string {
  return text.replace(INVISIBLE, (sequence) => (isLineBreak(sequence) ? '\r\n' : ''))
}

/** Where an escape sequence begins whose end has not been received, or the length of the text. */
export function unfinishedAt(text: string): number {
  const end = text.slice(-LONGEST)
  const at = end.includes(ESCAPE) ? end.search(UNFINISHED) : -1
  return at < 0 ? text.length : text.length - end.length + at
}
