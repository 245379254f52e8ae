/**
 * Parses hand-written JSON. The errors of `JSON.parse` quote the text, which may contain tokens or passwords.
 * These errors give only the position and what was expected.
 */

type ExpectedToken = 'value' | 'first value' | 'name' | 'first name' | 'colon' | 'next'

const WHITESPACE_PATTERN = /[ \t\n\r]*/y
// biome-ignore lint/suspicious/noControlCharactersInRegex: JSON allows none of these in text
const STRING_PATTERN = /"(?:[^"\\\u0000-\u001f]|\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4}))*"/y
const LITERAL_PATTERN = /(?:-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null)(?![\w.+-])/y
const MESSAGES: Readonly<Record<ExpectedToken, string>> = {
  value: 'expected a value; text needs double quotes',
  'first value': 'expected a value or "]"; text needs double quotes',
  name: 'expected a name in double quotes',
  'first name': 'expected a name in double quotes, or "}"',
  colon: 'expected ":"',
  next: 'expected "," or the end',
}

/**
 * Parses JSON.
 *
 * @throws SyntaxError With the line and column, but none of the text.
 */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    const { at, expected } = findSyntaxError(text)
    const lines = text.slice(0, at).split('\n')
    const column = (lines.at(-1) ?? '').length + 1
    throw new SyntaxError(`line ${lines.length}, column ${column} is not JSON: ${MESSAGES[expected]}`)
  }
}

/** Finds the position of the first syntax error. */
function findSyntaxError(text: string): { at: number; expected: ExpectedToken } {
  /** The closing brackets of the objects and arrays that are still open. */
  const open: string[] = []
  let expected: ExpectedToken = 'value'
  for (let at = skipPattern(WHITESPACE_PATTERN, text, 0); ; at = skipPattern(WHITESPACE_PATTERN, text, at)) {
    const found = text.charAt(at)
    const isEnd: boolean = found !== '' && found === open.at(-1) && /^(?:first|next)/.test(expected)
    const next = isEnd ? at + 1 : skipToken(text, at, expected, open.length > 0)
    if (next <= at) return { at, expected }
    if (isEnd) open.pop()
    const opens: boolean = !isEnd && expected.endsWith('value') && (found === '{' || found === '[')
    if (opens) open.push(found === '{' ? '}' : ']')
    expected = isEnd ? 'next' : nextExpected(expected, opens ? found : '', open.at(-1))
    at = next
  }
}

/** Returns the position after the expected token, or `at` if the token is not there. */
function skipToken(text: string, at: number, expected: ExpectedToken, isInside: boolean): number {
  const found = text.charAt(at)
  if (expected === 'colon') return found === ':' ? at + 1 : at
  if (expected === 'next') return found === ',' && isInside ? at + 1 : at
  if (expected.endsWith('name')) return skipPattern(STRING_PATTERN, text, at)
  if (found === '{' || found === '[') return at + 1
  return Math.max(skipPattern(STRING_PATTERN, text, at), skipPattern(LITERAL_PATTERN, text, at))
}

function nextExpected(expected: ExpectedToken, opened: string, closing: string | undefined): ExpectedToken {
  if (opened !== '') return opened === '{' ? 'first name' : 'first value'
  if (expected.endsWith('name')) return 'colon'
  if (expected === 'colon') return 'value'
  if (expected === 'next') return closing === '}' ? 'name' : 'value'
  return 'next'
}

function skipPattern(pattern: RegExp, text: string, at: number): number {
  pattern.lastIndex = at
  return pattern.test(text) ? pattern.lastIndex : at
}
