import { invalidLineError, type Side, type SourceLine, splitSourceLines } from './source.ts'

/** A line of Junos's `show configuration | display set`. */
export interface SetLine {
  readonly verb: string
  /** The words after the verb, quoted only where necessary. */
  readonly path: readonly string[]
  readonly source: SourceLine
}

const VERBS: readonly string[] = ['set', 'deactivate', 'protect']
/** Matches comments, empty lines, and the status lines that the device prints before its prompt. */
const IGNORED_LINE = /^(#|\/\*.*\*\/$|\{(master|backup|primary|secondary|line)[\w:-]*\}|\[edit\]$|$)/
const WORD = /"(?:[^"\\]|\\.)*"|##.*|[[\]]|(?:[^\s"[\]]|\[[^\s"[\]]*\])+|"/g
const ADVICE = 'Give set lines, as "show configuration | display set" prints them'

/**
 * Parses a configuration of `set` lines.
 *
 * @throws InvalidTemplate for any other line
 */
export function parseSetLines(text: string, side: Side): SetLine[] {
  return splitSourceLines(text, side).flatMap((source) => {
    const line = source.text.trim()
    if (IGNORED_LINE.test(line)) return []
    const words: string[] = line.match(WORD) ?? []
    const [verb = '', ...path] = words.filter((word) => !word.startsWith('##'))
    if (!VERBS.includes(verb) || path.length === 0 || /^[^"]*[;{}]$/.test(path.at(-1) ?? ''))
      throw invalidLineError(source, `is not a set line. ${ADVICE}`)
    if (path.includes('"')) throw invalidLineError(source, 'has a quote that is not closed')
    // The software version is not a setting
    if (path[0] === 'version') return []
    return expandBrackets(path, source).map((each) => ({ verb, path: each.map(unquote), source }))
  })
}

/** Expands a trailing `[ a b ]` into one path per value. */
function expandBrackets(path: readonly string[], source: SourceLine): (readonly string[])[] {
  const start = path.indexOf('[')
  const end = path.indexOf(']')
  if (start < 0 && end < 0) return [path]
  if (
    start < 1 ||
    start > 64 ||
    start !== path.lastIndexOf('[') ||
    end !== path.length - 1 ||
    end === start + 1
  )
    throw invalidLineError(source, `has brackets other than a single trailing list of values. ${ADVICE}`)
  return path.slice(start + 1, end).map((value) => [...path.slice(0, start), value])
}

function unquote(word: string): string {
  return /^"[\w./:-]+"$/.test(word) ? word.slice(1, -1) : word
}
