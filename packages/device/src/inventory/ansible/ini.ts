import { findKeyLines } from '../../../../shared/src/private-keys.ts'
import { inventoryError, KEY_LINE, type Position, type Source, type Warn } from '../source.ts'
import type { Group, Groups } from './groups.ts'
import { splitShellWords } from './words.ts'

const STRING = String.raw`"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'`
const SCALAR = String.raw`${STRING}|-?(?:0|[1-9]\d*)(?:\.\d+)?|True|False`
/** Matches a Python scalar or list of scalars, optionally followed by a comment. */
const LITERAL = new RegExp(
  String.raw`^(?:(${SCALAR})|\[((?:\s*(?:${SCALAR})\s*(?:,|(?=\])))*)\s*\])\s*(?:#.*)?$`,
)
const ESCAPES: Readonly<Record<string, string>> = {
  n: '\n',
  r: '\r',
  t: '\t',
  '\\': '\\',
  '"': '"',
  "'": "'",
}

/**
 * Reads an Ansible inventory in INI format, with the sections `[group]`, `[group:vars]` and
 * `[group:children]`.
 */
export function readIni({ file, text }: Source, groups: Groups, warn: Warn): void {
  let group = groups.group('ungrouped', { file, line: 1 })
  let kind = 'hosts'
  const keyLines = findKeyLines(text)
  for (const [index, line] of text.split('\n').entries()) {
    const content = line.trim()
    const at = { file, line: index + 1 }
    if (/^([#;]|$)/.test(content)) continue
    const [, name, type = 'hosts'] = /^\[([^\]:]+)(?::(\w+))?\]\s*([#;].*)?$/.exec(content) ?? []
    if (name !== undefined) {
      group = groups.group(name, at)
      kind = type
    }
    if (!['hosts', 'vars', 'children'].includes(kind))
      throw inventoryError(at, at.line, `the section is ${JSON.stringify(kind)}, not vars or children`)
    if (name !== undefined) continue
    if (kind === 'vars') group.vars.set(...parseGroupVariable(content, at, warn))
    else if (kind === 'children')
      groups.group(content.replace(/(#|\s;).*$/, '').trim(), at).parents.add(group)
    else if (keyLines.has(at.line)) warn(at, KEY_LINE)
    else addHost(groups, group, content, at)
  }
}

function parseGroupVariable(content: string, at: Position, warn: Warn): [name: string, value: unknown] {
  const [name, value] = parseVariable(content, at, 'a variable must be written as name=value')
  if (typeof value === 'string' && /\s[#;]/.test(value) && content.endsWith(value))
    warn(at, `as in Ansible, the trailing comment is part of the value of ${name}. Put the value in quotes`)
  return [name, value]
}

function addHost(groups: Groups, group: Group, content: string, at: Position): void {
  const words = splitShellWords(content, { comments: true })
  if (words === null) throw inventoryError(at, at.line, 'a quote is not closed')
  const [pattern = '', ...others] = words
  if (pattern.includes('='))
    throw inventoryError(at, at.line, 'a variable must follow a host, or be in a section [group:vars]')
  const advice = 'variables after a host name must be written as name=value, with quotes around spaces'
  groups.add(group, pattern, {
    values: Object.fromEntries(others.map((each) => parseVariable(each, at, advice))),
    at,
  })
}

function parseVariable(text: string, at: Position, advice: string): [name: string, value: unknown] {
  const sign = text.indexOf('=')
  if (sign < 1) throw inventoryError(at, at.line, advice)
  return [text.slice(0, sign).trim(), parseLiteral(text.slice(sign + 1).trim())]
}

/**
 * Parses a value as Ansible does: as a Python literal if possible, otherwise as plain text. Numbers and
 * booleans stay strings here.
 */
function parseLiteral(text: string): unknown {
  const [, scalar, list] = LITERAL.exec(text) ?? []
  if (list !== undefined) return (list.match(new RegExp(SCALAR, 'g')) ?? []).map(unquote)
  return scalar === undefined ? text : unquote(scalar)
}

function unquote(text: string): string {
  if (!/^["']/.test(text)) return text
  return text.slice(1, -1).replace(/\\(.)/g, (all, letter: string) => ESCAPES[letter] ?? all)
}
