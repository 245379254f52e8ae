import type { Statement } from './statement.ts'

/** A command to send, with the commands inside the block that it enters. */
export interface Edit {
  readonly line: string
  /** The statement that the command adds, removes or enters. */
  readonly statement: Statement
  /** The remaining lines of a multi-line text. */
  readonly text?: readonly string[]
  /** The edits inside the block, if the command enters one. */
  readonly inside?: readonly Edit[]
  /** Set if this edit must stay directly before the next edit when edits are reordered. */
  readonly isPinned?: true
}

/** Wraps edits in the command that enters their block. Returns an empty list if there are no edits. */
export function wrapInBlock(statement: Statement, inside: readonly Edit[]): Edit[] {
  return inside.length === 0 ? [] : [{ line: statement.written, statement, inside }]
}

/**
 * Renders edits as lines to send. Every block is exited explicitly, so that the next line is not read as part
 * of it.
 */
export function renderEdits(edits: readonly Edit[], indent = ''): string[] {
  const runs: EditRun[] = []
  for (const edit of edits) {
    const rest = renderBody(edit, indent)
    const member = parseRangeMember(edit, rest)
    const run = runs.at(-1)
    if (member && run?.range?.form === member.form && isAdjacent(run.range, member.first)) {
      run.range.first = Math.min(run.range.first, member.first)
      run.range.last = Math.max(run.range.last, member.first)
    } else runs.push({ line: edit.line, rest, range: member })
  }
  return runs.flatMap(({ line, rest, range }) => [
    indent +
      (range && range.first < range.last
        ? `${range.before}${range.first}${range.separator}${range.last}${range.after}`
        : line),
    ...rest,
  ])
}

/** Edits that differ only in consecutive numbers, and are sent as one. */
interface EditRun {
  readonly line: string
  readonly rest: readonly string[]
  readonly range: Range | null
}

interface Range {
  /**
   * The text of the whole edit without its number. Only edits with the same form can be merged into a range.
   */
  readonly form: string
  readonly before: string
  readonly separator: string
  readonly after: string
  first: number
  last: number
}

/**
 * Renders the lines that follow an edit's first line. A certificate ends with `quit`, which already exits its
 * block.
 */
function renderBody({ text = [], inside }: Edit, indent: string): readonly string[] {
  if (inside === undefined) return text
  return [
    ...text,
    ...renderEdits(inside, `${indent} `),
    ...(inside.at(-1)?.line === 'quit' ? [] : [`${indent}exit`]),
  ]
}

function parseRangeMember({ line, statement: { range } }: Edit, rest: readonly string[]): Range | null {
  if (range === undefined) return null
  // Parse the line again, because its negation prefix may have been added or removed
  const [, before, number, after = ''] = /^(\D* )(\d+)(.*)$/.exec(line) ?? []
  if (before === undefined || /\d/.test(range.prefix)) return null
  const form = [before, after, ...rest].join('\n')
  return { form, before, separator: range.separator, after, first: Number(number), last: Number(number) }
}

function isAdjacent({ first, last }: Range, number: number): boolean {
  return number === first - 1 || number === last + 1
}
