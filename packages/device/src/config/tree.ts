import { type Dialect, type Grammar, matched } from './grammar.ts'
import { normalized } from './normalize.ts'
import { type Side, type Source, sourcesOf, unreadable } from './source.ts'
import type { Statement } from './statement.ts'
import { type Passage, passagesOf } from './texts.ts'

/** Matches a line that ends a block or the whole configuration. */
const EXIT = /^(exit(-[\w-]+)?|end)$/
/** Matches the start of free text, in which spaces are significant. */
const FREE_TEXT = /"|(?:^|\s)(?:description|remark|location|contact)\s+/
/** Lines that a configuration often begins with, and that never start a block. */
const HEADER = /^(hostname|version|frr version|Building|Current) /
const DEEPEST = 64

/**
 * Parses a configuration of indented blocks.
 *
 * @throws InvalidTemplate if a line cannot be parsed
 */
export function statementsOf(configuration: string, side: Side, { comment, grammar }: Dialect): Statement[] {
  const root: Statement[] = []
  const open: { indent: number; statement: Statement }[] = []
  const sources = sourcesOf(configuration, side)
  for (const passage of passagesOf(
    sources.map(({ text }) => text),
    grammar,
  )) {
    const source = sources[passage.index]
    if (source === undefined || source.text.trim() === '' || source.text.trim().startsWith(comment)) continue
    const statement = statementOf(passage, source)
    const indent = source.text.search(/\S/)
    const left = open
      .splice(open.findLastIndex((each) => each.indent < indent) + 1)
      .find((each) => each.indent === indent)
    if (EXIT.test(statement.line)) {
      if (left && statement.line !== 'end') left.statement.isBlock = true
      continue
    }
    const parent = open.at(-1)?.statement
    if (open.length === 1 && HEADER.test(parent?.line ?? ''))
      throw unreadable(source, `is indented below line ${parent?.source.number}, which starts no block`)
    if (open.length >= DEEPEST) throw unreadable(source, `is in more than ${DEEPEST} blocks`)
    if (parent) parent.isBlock = true
    const siblings = parent?.children ?? root
    if (!isIgnored(statement, parent, grammar)) siblings.push(statement)
    open.push({ indent, statement })
  }
  return normalized(root, grammar)
}

/** Header lines are ignored only at the top level: `version 2` under `router rip` is an ordinary setting. */
function isIgnored({ line }: Statement, parent: Statement | undefined, { ignored }: Grammar): boolean {
  return matched(line, ignored) !== null && !(parent && HEADER.test(line))
}

function statementOf({ lines, content, isClosed }: Passage, source: Source): Statement {
  if (!isClosed) throw unreadable(source, 'starts a text whose end is missing')
  const written = source.text.trim().replaceAll('\t', ' ')
  const single = written.replace(/\s+/g, ' ')
  const line = single === written ? single : withFreeText(written)
  return { line, written, key: content ?? line, text: lines.slice(1), source, children: [], isBlock: false }
}

function withFreeText(written: string): string {
  const found = FREE_TEXT.exec(written)
  const start = found === null ? written.length : found.index + found[0].length
  return written.slice(0, start).replace(/\s+/g, ' ') + written.slice(start)
}

/** Groups lines by command, keeping the lines of a multi-line text together. */
export function joined(lines: readonly string[], grammar: Grammar): string[][] {
  return passagesOf(lines, grammar).map((each) => each.lines)
}
