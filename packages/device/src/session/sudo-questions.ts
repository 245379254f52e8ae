import { AuthenticationFailed } from '../target/errors.ts'
import type { AnalysedProgram } from './analysis.ts'
import type { Input } from './input.ts'
import { SUDO_MARKS, SUDO_QUESTION } from './password-question.ts'
import type { Screen } from './screen.ts'
import { findProgram, findSudo } from './shell-programs.ts'

const REFUSAL = /^(Sorry|sudo.*), try again\.?$/

/** The variables, aliases and functions of one shell that stand for sudo, as after `SUDO='sudo -S'`. */
export class SudoAliases {
  readonly #definitions = new Map<string, string>()

  /**
   * Records the definitions among `commands`. Returns whether the commands run sudo, and each sudo reads its
   * password from stdin.
   */
  readsInput(commands: readonly AnalysedProgram[]): boolean {
    const sources = commands.map((command) => {
      const [first = '', ...rest] = command.words
      const definition = this.#definitions.get(first.replace(/[{}]/g, ''))
      if (this.#record(command) || command.isInFunction) return null
      if (definition === undefined) return command.sudo
      return findSudo(findProgram({ ...command, words: ['eval', [definition, ...rest].join(' ')] }))
    })
    return sources.includes('input') && !sources.includes('terminal')
  }

  /** Records the names that a command defines, and returns whether there are any. */
  #record(command: AnalysedProgram): boolean {
    const { name, words, functionName, sudo, isConditional, isInSubshell, isRedirected } = command
    if (name === 'unalias' || name === 'unset') for (const word of words) this.#definitions.delete(word)
    const assignments = /^(alias|export|readonly|local|)$/.test(name) ? words : []
    const found = assignments.flatMap((word): [string, string][] => {
      const [, key, text] = /^(\w+)=(.*\bsudo\b.*)/.exec(word) ?? []
      return key && text ? [[name === 'alias' ? key : `$${key}`, text]] : []
    })
    // `words` lacks redirections such as `</dev/tty`
    if (functionName && sudo) found.push([functionName, isRedirected ? 'sudo' : words.join(' ')])
    for (const [key, text] of found) {
      // If branches define a name differently, sudo's options are unknown
      const isAmbiguous = (isConditional || isInSubshell) && (this.#definitions.get(key) ?? text) !== text
      this.#definitions.set(key, isAmbiguous ? 'sudo' : text)
    }
    return found.length > 0
  }
}

/**
 * Decides when sudo's password question must not be answered. If sudo reads its password from a pipe, a typed
 * password would reach the shell instead. A password that sudo has refused is not sent again.
 */
export class SudoQuestions {
  readonly #sudos: readonly AnalysedProgram[]
  #readsInput: boolean
  #last: { question: string; answer: string; index: number } | null = null

  constructor({ statement, wrapped }: Input, aliases?: SudoAliases) {
    this.#sudos = statement?.commands.filter(({ sudo }) => sudo !== null) ?? []
    const readsInput = aliases?.readsInput(statement?.commands ?? []) || this.#sudos[0]?.sudo === 'input'
    this.#readsInput = readsInput && !wrapped?.includes(SUDO_MARKS.input)
  }

  /** Checks an output line for `SUDO_MARKS`, which show where the next sudo reads its password. */
  watch(line: string): void {
    if (line.endsWith(SUDO_MARKS.input)) this.#readsInput = true
    if (line.endsWith(SUDO_MARKS.terminal)) this.#readsInput = false
  }

  /** Returns whether a line is the question of a sudo that does not read the terminal. */
  isAnsweredByInput(line: string): boolean {
    return this.#readsInput && SUDO_QUESTION.test(line)
  }

  /**
   * Records an answer that is about to be sent, and checks that sudo has not just refused the same answer.
   * Repeating a wrong password could lock the account.
   *
   * @throws AuthenticationFailed if the answer was refused
   */
  checkAnswer(question: string, answer: string, screen: Screen): void {
    const last = this.#last
    this.#last = SUDO_QUESTION.test(question) ? { question, answer, index: screen.count } : null
    if (last?.question !== question || last.answer !== answer) return
    // `REFUSAL` matches only English. So if the statement runs sudo only once, any single line between two
    // identical questions also counts as a refusal
    const isSameSudo =
      this.#sudos.length === 1 && !this.#sudos[0]?.isInLoop && screen.count - last.index === 2
    if (isSameSudo || REFUSAL.test(screen.last(2)[0] ?? ''))
      throw new AuthenticationFailed(
        "sudo has refused the answer. If that answer is meant for another program, give it a pattern in answers that does not match sudo's question",
      )
  }
}
