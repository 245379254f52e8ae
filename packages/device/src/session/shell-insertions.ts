// The words that are inserted into a statement when it is wrapped; see `shell-wrapping.ts`.

import type { AnalysedStatement } from './analysis.ts'
import { SU_MARK, SUDO_MARKS } from './password-question.ts'
import { isPlain, type Program } from './shell-programs.ts'
import { PIPE_FUNCTION } from './shell-setup.ts'
import type { Traits } from './shell-traits.ts'

/** Matches the command `less`, but not the name of a function or a pattern of `case`. */
const PAGER_COMMAND = /^less(?![^\s;<&])(?![ \t]*([()]|\|(?!\|)))/

/** A word to insert at a position of a statement's text. */
export type Insertion = readonly [position: number, word: string]

/** The circumstances in which a statement is typed. */
export interface Wrapping {
  readonly traits: Traits
  /** The commands that are expected to ask for the password of another account. */
  readonly su: readonly Program[]
  /**
   * Whether to wrap the statement regardless of its content. Set if our prompt might not appear after an
   * unwrapped statement.
   */
  readonly isForced: boolean
}

/** Returns all the words that a statement needs. */
export function listInsertions(statement: AnalysedStatement, options: Wrapping): Insertion[] {
  return [
    ...disownJobs(statement, options),
    ...markSudo(statement),
    ...markSu(statement, options.su),
    ...pipePagers(statement),
  ]
}

/**
 * Returns insertions that print `SU_MARK` just before each `su` starts. The mark distinguishes su's password
 * question from other programs' questions, so a statement with only one command needs no mark.
 */
export function markSu({ commands }: AnalysedStatement, su: readonly Program[]): Insertion[] {
  return commands.length > 1 ? su.map(({ start }) => [start, `$(echo ${SU_MARK} >&2)`]) : []
}

/**
 * Returns insertions that print one of `SUDO_MARKS` before each sudo. The mark shows whether that sudo
 * reads its password from stdin or from the terminal. Marks are needed only if both cases may occur.
 *
 * A mark inside a shell function becomes part of the function, so later calls print it too.
 */
function markSudo({ commands }: AnalysedStatement): Insertion[] {
  const sources = commands.map(({ sudo }) => sudo)
  const first = sources.indexOf('input')
  const mayRunSudo = (each: Program) => !isPlain(each) && each.terminator !== '|'
  const isNeeded =
    sources.includes('terminal') || commands[first]?.isInFunction || commands.slice(0, first).some(mayRunSudo)
  // Insert no marks if a mark might precede a keyword or an assignment, where it would change the syntax
  if (first < 0 || !isNeeded || commands.some((each) => each.sudo && isPlain(each))) return []
  return commands.flatMap(({ start, sudo }) =>
    sudo ? [[start, `$(echo ${SUDO_MARKS[sudo]} >/dev/tty)`]] : [],
  )
}

/**
 * Inserts `disown` after the background jobs of a statement that uses `nohup`. The shell disowns all jobs at
 * the next prompt anyway. So `disown` is inserted only if a slow command after the job may delay that prompt,
 * or if wrapping is forced.
 */
function disownJobs({ commands }: AnalysedStatement, { traits, isForced }: Wrapping): Insertion[] {
  const hasNohup = ({ words }: Program) => words.some((word) => /(^|\/)nohup$/.test(word))
  if (traits.disownCommand === undefined || !commands.some(hasNohup)) return []
  const lastSlow = isForced
    ? commands.length
    : commands.findLastIndex((each) => !isPlain(each) || each.name === 'cat')
  return commands
    .filter(({ terminator, isInSubshell }, at) => terminator === '&' && !isInSubshell && at < lastSlow)
    .map(({ ends }) => [ends.at(-1) ?? 0, ` ${traits.disownCommand}; `])
}

/**
 * Makes `less` write to a pipe, which turns paging off. An alias is not used, because it would change what
 * `command -v less` prints.
 */
export function pipePagers({ text, commands }: AnalysedStatement): Insertion[] {
  return commands
    .filter(({ start, isInSubshell }) => !isInSubshell && PAGER_COMMAND.test(text.slice(start, start + 32)))
    .map(({ start }) => [start, `${PIPE_FUNCTION} `])
}
