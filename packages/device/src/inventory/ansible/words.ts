/** Matches whitespace, a quoted string, an escaped character, or a run of other characters. */
const TOKEN = /(\s+)|"((?:[^"\\]|\\.)*)"|'([^']*)'|\\(.)|(#|[^\s"'\\#]+)/sy

/** Splits a line into unquoted words, like Python's shlex. Returns null if a quote is not closed. */
export function splitShellWords(line: string, { comments = false } = {}): string[] | null {
  const words: string[] = []
  let word: string | null = null
  for (let at = 0; at < line.length; at = TOKEN.lastIndex) {
    TOKEN.lastIndex = at
    const found = TOKEN.exec(line)
    if (found === null) return null
    const [, spaces, double, single, escaped, other] = found
    if (comments && other === '#') break
    if (spaces !== undefined && word !== null) words.push(word)
    const part = double?.replace(/\\(["\\])/g, '$1') ?? single ?? escaped ?? other
    word = part === undefined ? null : `${word ?? ''}${part}`
  }
  return word === null ? words : [...words, word]
}
