import { normalizeText } from '../../packages/shared/src/encoding.ts'

/**
 * A parser for ZPL (RFC 4), the format of CZMQ's certificate files. It reads lines as `zconfig_load` does.
 */

/** A name with its value and its child items. */
export interface ZplItem {
  readonly name: string
  /** An empty string if the item has no value. */
  readonly value: string
  /** The line number, starting at 1. */
  readonly line: number
  readonly items: ZplItem[]
}

/** The number of spaces per level. */
const INDENT_SPACES = 4
/** Splits a line into indentation, name and the rest. */
const LINE_PATTERN = /^( *)([A-Za-z0-9$\-_@.&+/]*)(.*)$/s
const BLANK_OR_COMMENT_PATTERN = /^[ \t\v\f\r]*(?:#.*)?$/s
const VALUE_PATTERN = /^[ \t\v\f\r]*=([ \t\v\f\r]*)(.*)$/s
const QUOTED_PATTERN = /^(?:"([^"]*)"|'([^']*)')(.*)$/s
/** Matches a value in curly quotes, as word processors write them. */
const CURLY_QUOTED_PATTERN = /^[\u2018-\u201f].*[\u2018-\u201f]$/s
const TRAILING_SPACE = /[ \t\v\f\r]+$/
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/** Matches a value that can be written without quotes. */
const BARE_VALUE_PATTERN = /^[^\s"'#](?:[^#]*[^\s#])?$/

/**
 * Parses ZPL. A single invalid line fails the whole file.
 *
 * @throws Error With the line number, but none of the content.
 */
export function parseZpl(file: Uint8Array): ZplItem[] {
  const root: ZplItem = { name: '', value: '', line: 0, items: [] }
  const path = [root]
  for (const [index, line] of splitLines(file).entries()) {
    const found = parseLine(line, index + 1)
    if (found === null) continue
    const parent = path[found.depth]
    if (parent === undefined) throw syntaxError(index + 1, 'is indented too far')
    parent.items.push(found.item)
    path.splice(found.depth + 1, path.length, found.item)
  }
  return root.items
}

/**
 * Splits the file into Latin-1 lines, because ZPL is defined on bytes; values are decoded later. As in C, NUL
 * ends a line.
 */
function splitLines(file: Uint8Array): string[] {
  const text = normalizeText(file).toString('latin1')
  return text.split('\n').map((line) => line.replace(/\0.*$/s, '').replace(TRAILING_SPACE, ''))
}

function parseLine(line: string, number: number): { depth: number; item: ZplItem } | null {
  const [, spaces = '', name = '', rest = ''] = LINE_PATTERN.exec(line) ?? []
  if (spaces.length % INDENT_SPACES !== 0)
    throw syntaxError(number, 'is not indented by four spaces per level')
  if (name.startsWith('/') || name.endsWith('/'))
    throw syntaxError(number, 'has a name with / at its start or end')
  if (name !== '') {
    const item = { name, value: parseValue(rest, number), line: number, items: [] }
    return { depth: spaces.length / INDENT_SPACES, item }
  }
  if (BLANK_OR_COMMENT_PATTERN.test(rest)) return null
  if (rest.startsWith('\t'))
    throw syntaxError(number, 'is indented with a tab; ZPL has four spaces per level')
  throw syntaxError(number, 'has no name')
}

function parseValue(rest: string, number: number): string {
  const [, spaces = '', given] = VALUE_PATTERN.exec(rest) ?? []
  if (given === undefined) {
    if (BLANK_OR_COMMENT_PATTERN.test(rest)) return ''
    throw syntaxError(number, 'has something other than a value after its name')
  }
  if (/^["']/.test(given)) return parseQuoted(given, number)
  const value = decodeValue(stripComment(spaces, given), number)
  if (CURLY_QUOTED_PATTERN.test(value))
    throw syntaxError(number, 'has typographic quotes around its value; use " or \'')
  return value
}

/**
 * Removes a trailing comment. As in C, a value that starts with `#` after at least one space, as in `a = #b`,
 * is not a comment.
 */
function stripComment(spaces: string, given: string): string {
  const isWhole = spaces !== '' && given.startsWith('#')
  return isWhole ? given : given.replace(/#.*$/s, '').replace(TRAILING_SPACE, '')
}

function parseQuoted(given: string, number: number): string {
  const [, double, single, after = ''] = QUOTED_PATTERN.exec(given) ?? []
  const value = double ?? single
  if (value === undefined) throw syntaxError(number, 'lacks a closing quote')
  if (!BLANK_OR_COMMENT_PATTERN.test(after)) throw syntaxError(number, 'has extra text after its value')
  return decodeValue(value, number)
}

function decodeValue(value: string, number: number): string {
  try {
    return decoder.decode(Buffer.from(value, 'latin1'))
  } catch {
    throw syntaxError(number, 'is not UTF-8; save the file as UTF-8')
  }
}

function syntaxError(line: number, problem: string): Error {
  return new Error(`line ${line} ${problem}`)
}

/** Quotes a value for writing after `name = `. Returns `null` if ZPL cannot represent it. */
export function quoteValue(value: string): string | null {
  if (!value.includes('"')) return `"${value}"`
  if (!value.includes("'")) return `'${value}'`
  return BARE_VALUE_PATTERN.test(value) && !CURLY_QUOTED_PATTERN.test(value) ? value : null
}
