import { InvalidTemplate } from '../target/errors.ts'
import { Column, type Row } from './column.ts'
import type { Rule, Template } from './template.ts'
import { runWithTimeLimit } from './time-limit.ts'

/** The line boundaries of Python's `splitlines`. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: some of them end lines
const LINE_END = /\r\n|[\n-\r\x1c-\x1e\x85\u2028\u2029]/
/**
 * The time limit is a base plus an amount per million characters. Both are generous, because the machine may
 * be busy.
 */
const BASE_TIME_LIMIT_MS = 2000
const MS_PER_MILLION_CHARACTERS = 5000

/**
 * Parses the output of a command into rows.
 *
 * Time and memory grow linearly with the output. Patterns that would take forever, such as `(a|aa)+x`, are
 * stopped.
 *
 * @throws {@link InvalidTemplate} if a rule of the template reports an error, or the time limit is exceeded.
 */
export function parse(template: Template, output: string): Row[] {
  const limit = BASE_TIME_LIMIT_MS + (output.length / 1e6) * MS_PER_MILLION_CHARACTERS
  let parser = new Parser(template)
  const rows = runWithTimeLimit(limit, () => {
    parser = new Parser(template)
    return parser.parse(output)
  })
  return (
    rows ??
    parser.fail('this rule takes too long. Avoid repeated groups that contain repetitions. It was tried on')
  )
}

class Parser {
  readonly #template: Template
  readonly #columns: readonly Column[]
  readonly #rows: Row[] = []
  #state = 'Start'
  /** The current rule and output line, for error messages. */
  #current: { rule: number; line: string; number: number } = { rule: 0, line: '', number: 0 }

  constructor(template: Template) {
    this.#template = template
    this.#columns = template.values.map((value) => new Column(value))
  }

  parse(output: string): Row[] {
    const lines = output.split(LINE_END)
    if (lines.at(-1) === '') lines.pop()
    for (const line of lines) {
      this.#current.line = line
      this.#current.number++
      this.#parseLine(line)
      if (this.#state === 'End' || this.#state === 'EOF') break
    }
    if (this.#state !== 'End' && !this.#template.states.has('EOF')) this.#record()
    return this.#rows
  }

  /** Throws an {@link InvalidTemplate} error that names the current rule and output line. */
  fail(cause: string): never {
    const { rule, line, number } = this.#current
    const shown = line.length > 200 ? `${line.slice(0, 200)}…` : line
    throw new InvalidTemplate(
      `${this.#template.file}:${rule}: ${cause} line ${number} of the output: "${shown}"`,
    )
  }

  #parseLine(line: string): void {
    for (const rule of this.#template.states.get(this.#state) ?? []) {
      this.#current.rule = rule.line
      rule.match.lastIndex = 0
      const found = rule.match.exec(line)
      if (!found) continue
      for (const index of rule.values) this.#columns[index]?.assign(found.groups, this.#rows)
      this.#runActions(rule)
      if (rule.then === 'Continue') continue
      this.#state = rule.to ?? this.#state
      return
    }
  }

  #runActions({ then, record, to }: Rule): void {
    if (then === 'Error') this.fail(to ? `the template reports ${to} for` : 'the template does not know')
    if (record === 'Record') this.#record()
    if (record === 'Clear') for (const column of this.#columns) column.clear()
    if (record === 'Clearall') for (const column of this.#columns) column.clearAll()
  }

  /** Adds a row, unless a required value is missing or nothing has matched. */
  #record(): void {
    const isComplete = this.#columns.every((column) => !column.isMissing)
    if (isComplete && this.#columns.every((column) => column.isEmpty)) return
    if (isComplete)
      this.#rows.push(Object.fromEntries(this.#columns.map((column) => [column.key, column.cell])))
    for (const column of this.#columns) column.clear()
  }
}
