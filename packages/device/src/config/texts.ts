import type { Grammar } from './grammar.ts'

/** One command: a single line, or all lines of a multi-line text such as a banner. */
export interface CommandLines {
  /** The index of its first line in the configuration. */
  readonly index: number
  readonly lines: string[]
  /** The multi-line text with its delimiters normalised, for comparison. Null for an ordinary line. */
  readonly content: string | null
  /** False if the text has no closing delimiter. */
  readonly isClosed: boolean
}

/** Groups lines into commands. A banner with all its lines is one command. */
export function splitCommands(lines: readonly string[], grammar: Grammar): CommandLines[] {
  const commands: CommandLines[] = []
  for (let index = 0; index < lines.length;) {
    const command = readCommand(lines, index, grammar)
    commands.push(command)
    index += command.lines.length
  }
  return commands
}

function readCommand(lines: readonly string[], index: number, { text: forms = [] }: Grammar): CommandLines {
  const first = (lines[index] ?? '').trim()
  for (const form of forms) {
    const found = (form instanceof RegExp ? form : form.start).exec(first)
    const mark = form instanceof RegExp ? found?.[1] : ''
    if (!found || mark === undefined) continue

    const isEnd = (line: string) =>
      form instanceof RegExp ? line.includes(mark) : form.end.test(line.trim())
    let last = index
    if (!isEnd(first.slice(found[0].length)))
      do last++
      while (last < lines.length && !isEnd(lines[last] ?? ''))

    const own = lines.slice(index, last + 1)
    const whole = own
      .map((line) => line.trimEnd())
      .join('\n')
      .trimStart()
    const content =
      mark === ''
        ? whole
        : found[0].replace(/\S+$/, (word) => word.replace(mark, '\0')) +
          whole.slice(found[0].length).split(mark)[0]
    return { index, lines: own, content, isClosed: last < lines.length }
  }

  return { index, lines: [lines[index] ?? ''], content: null, isClosed: true }
}
