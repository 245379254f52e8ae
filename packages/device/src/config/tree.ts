import { type Dialect, findFirstMatch, type Grammar } from './grammar.ts'
import { normalize } from './normalize.ts'
import { invalidLineError, type Side, type SourceLine, splitSourceLines } from './source.ts'
import type { Statement } from './statement.ts'
import { type CommandLines, splitCommands } from './texts.ts'

/** Matches a line that ends a block or the whole configuration. */
const EXIT_LINE = /^(exit(-[\w-]+)?|end)$/
/** Matches the start of free text, in which spaces are significant. */
const FREE_TEXT = /"|(?:^|\s)(?:description|remark|location|contact)\s+/
/** Lines that a configuration often begins with, and that never start a block. */
const HEADER_LINE = /^(hostname|version|frr version|Building|Current) /
const MAX_DEPTH = 64

/**
 * Parses a configuration of indented blocks.
 *
 * @throws InvalidTemplate if a line cannot be parsed
 */
export function parseStatements(
  configuration: string,
  side: Side,
  { comment, grammar }: Dialect,
): Statement[] {
  const root: Statement[] = []
  const open: { indent: number; statement: Statement }[] = []

  const sources = splitSourceLines(configuration, side)
  for (const command of splitCommands(
    sources.map(({ text }) => text),
    grammar,
  )) {
    const source = sources[command.index]
    if (source === undefined || source.text.trim() === '' || source.text.trim().startsWith(comment)) continue

    const statement = toStatement(command, source)
    const indent = source.text.search(/\S/)
    const left = open
      .splice(open.findLastIndex((each) => each.indent < indent) + 1)
      .find((each) => each.indent === indent)
    if (EXIT_LINE.test(statement.line)) {
      if (left && statement.line !== 'end') left.statement.isBlock = true
      continue
    }

    const parent = open.at(-1)?.statement
    if (open.length === 1 && HEADER_LINE.test(parent?.line ?? ''))
      throw invalidLineError(source, `is indented below line ${parent?.source.number}, which starts no block`)
    if (open.length >= MAX_DEPTH) throw invalidLineError(source, `is nested in more than ${MAX_DEPTH} blocks`)
    if (parent) parent.isBlock = true
    const siblings = parent?.children ?? root
    if (!isIgnored(statement, parent, grammar)) siblings.push(statement)
    open.push({ indent, statement })
  }

  return normalize(root, grammar)
}

/**
 * Returns whether the grammar ignores a statement. Header lines are ignored only at the top level, because
 * `version 2` under `router rip` is an ordinary setting.
 */
function isIgnored({ line }: Statement, parent: Statement | undefined, { ignored }: Grammar): boolean {
  return findFirstMatch(line, ignored) !== null && !(parent && HEADER_LINE.test(line))
}

function toStatement({ lines, content, isClosed }: CommandLines, source: SourceLine): Statement {
  if (!isClosed) throw invalidLineError(source, 'starts a text whose end is missing')
  const written = source.text.trim().replaceAll('\t', ' ')
  const single = written.replace(/\s+/g, ' ')
  const line = single === written ? single : collapseSpacesBeforeText(written)
  return { line, written, key: content ?? line, text: lines.slice(1), source, children: [], isBlock: false }
}

function collapseSpacesBeforeText(written: string): string {
  const found = FREE_TEXT.exec(written)
  const start = found === null ? written.length : found.index + found[0].length
  return written.slice(0, start).replace(/\s+/g, ' ') + written.slice(start)
}

/** Groups lines by command, keeping the lines of a multi-line text together. */
export function groupByCommand(lines: readonly string[], grammar: Grammar): string[][] {
  return splitCommands(lines, grammar).map((each) => each.lines)
}
