import type { Conversation, LineResult } from './conversation.ts'
import { JobNotices } from './job-notices.ts'
import type { Rules } from './machine.ts'
import { splitEnding } from './output.ts'
import { SU_MARK } from './password-question.ts'
import { type Input, Script } from './script.ts'
import { ECHO_OFF_MARK, switchEcho } from './shell-setup.ts'
import type { Statement } from './shell-syntax.ts'
import type { Limits, Terminal } from './terminal.ts'
import type { Recording } from './transport.ts'

/** Matches the warning that less prints before its first question, if `LESS` has not reached it. */
const LESS_WARNING = /^WARNING: terminal is not fully functional\n\n/gm

/** Corrects the results of an interactive shell to those that `sh -c` would give. */
export class ShellResults {
  readonly #conversation: Conversation
  readonly #terminal: Terminal
  readonly #recording: Recording | null | undefined
  readonly #jobNotices = new JobNotices()

  constructor(conversation: Conversation, terminal: Terminal, recording?: Recording | null) {
    this.#conversation = conversation
    this.#terminal = terminal
    this.#recording = recording
  }

  async exchange(input: Input, rules: Rules, limits: Limits): Promise<LineResult> {
    const { statement, isContinued } = input
    if (statement === undefined) return this.#conversation.exchange(input, rules, limits)
    const { kind } = this.#conversation.prompts.shell ?? {}
    const jobOutput = isContinued ? '' : await this.#setEcho(input, rules, limits)
    const exitStatus = isContinued ? null : await this.#predictExitStatus(statement, rules, limits)
    const result = await this.#conversation.exchange(input, rules, limits)
    let text = this.#jobNotices.remove(jobOutput + result.text + result.ending, statement)
    text = text.replaceAll(`${SU_MARK}\n`, '')
    if (result.hasPaged) text = text.replace(LESS_WARNING, '')
    const hasEnded = !this.#terminal.isOpen
    if (exitStatus !== null || (hasEnded && kind === 'bash' && statement.commands.some(isExit)))
      text = removeExitNotice(text)
    // A line without a command leaves `$?` as it is
    const isBlank = !isContinued && /^\s*(#.*)?$/.test(input.line) && typeof result.status === 'number'
    const status = isBlank ? 0 : hasEnded ? (exitStatus ?? result.status) : result.status
    return { ...result, ...splitEnding(text), status }
  }

  /**
   * Turns the echo off before a statement that is typed beside a job, and restores it before any other.
   * Resolves to what jobs have printed meanwhile.
   */
  async #setEcho(input: Input, rules: Rules, limits: Limits): Promise<string> {
    const conversation = this.#conversation
    const { kind = null, prompt } = conversation.prompts.shell ?? {}
    // Without an echo, busybox exits when a job ends. A shell's own prompt could not be told from output
    const isPossible = kind !== 'with editor' && prompt !== 'foreign'
    const shouldBeOff = isPossible && allowsEchoOff(input) && !conversation.changesPrompt(input)
    if (shouldBeOff === conversation.isEchoOff) return ''
    const line = kind === null ? null : switchEcho(shouldBeOff ? 'off' : 'restored', kind)
    const { text = '', ending = '' } =
      line === null || this.#recording?.has(line) === false
        ? {}
        : await conversation.exchange({ line }, rules, limits)
    conversation.isEchoOff = text.includes(ECHO_OFF_MARK)
    return shouldBeOff ? '' : text + ending
  }

  /**
   * Resolves to the status of a statement that is only `exit`, because telnet cannot report it. A plain `exit`
   * does not fail because of an earlier command.
   */
  async #predictExitStatus(
    { commands, text }: Statement,
    rules: Rules,
    limits: Limits,
  ): Promise<number | null> {
    const [command, other] = commands
    if (command === undefined || other !== undefined || !isExit(command) || /[()`]/.test(text)) return null
    const { prompts } = this.#conversation
    const [, argument = '0'] = command.words
    if (/^\d+$/.test(argument)) return Number(argument) % 256
    if (!prompts.shell?.kind || !/^\$([\w?]+|\{\w+(:?-\d+)?\})$/.test(argument)) return null
    const { status } = await this.#conversation.exchange(
      new Script(` (exit ${argument}) && :`, prompts).take(),
      rules,
      limits,
    )
    return typeof status === 'number' ? status : null
  }
}

/** Returns whether a line is typed beside a job, and neither sets the terminal's modes nor ends the shell. */
function allowsEchoOff({ isBesideJob, needsEcho, line, statement }: Input): boolean {
  if (!isBesideJob || needsEcho || line.includes('\r')) return false
  return !statement?.commands.some((each, at) => each.words[0] === 'stty' || (at === 0 && isExit(each)))
}

function isExit({ words }: Statement['commands'][number]): boolean {
  return words[0] === 'exit' || words[0] === 'logout'
}

/** Removes the word that bash and tcsh print when they run `exit`. Only the output of a trap follows it. */
function removeExitNotice(text: string): string {
  const notice = [...text.matchAll(/(logout|exit)\n/g)].at(-1)
  return notice === undefined
    ? text
    : text.slice(0, notice.index) + text.slice(notice.index + notice[0].length)
}
