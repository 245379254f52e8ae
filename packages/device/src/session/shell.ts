import type { AnalysedProgram, AnalysedStatement } from './analysis.ts'
import type { Input, LineResult } from './input.ts'
import { buildProbe, type Delivery, measureLongestLine, SHORT_LINE_BYTES } from './long-lines.ts'
import { splitEnding } from './output.ts'
import type { SharedParts } from './parts.ts'
import { MARK_LINE } from './password-question.ts'
import { isLasting } from './shell-changes.ts'
import type { Program } from './shell-programs.ts'
import type { ShellState } from './shell-prompt.ts'
import type { Traits } from './shell-traits.ts'
import { chooseWrapping, wrapStatement } from './shell-wrapping.ts'
import type { Limits } from './terminal.ts'

/** Matches the warning that less prints before its first question, if its environment lacks our `LESS`. */
const LESS_WARNING = /^WARNING: terminal is not fully functional\n\n/gm
/** Matches the last word that bash and tcsh print for `exit`. Only the output of a trap follows it. */
const EXIT_NOTICE = /^(.*)(?:logout|exit)\n/s
const FINAL_EXIT_NOTICE = /(?<=^|\n)(exit|logout)\n$/
const JOB_BUILTINS = new Set(['wait', 'jobs', 'fg', 'bg', 'kill', 'disown'])
/** The exit status that marks the end of a failed probe. No fragment of a truncated probe exits with it. */
const SENTINEL_STATUS = 77
/** The minimum timeout of the package's own commands. The timeout of a call is meant for the caller's command. */
const INTERNAL_TIMEOUT_MS = 10_000

/** A shell that shows our prompt. Delivers statements intact, and removes the shell's notices from the output. */
export class Shell {
  readonly traits: Traits
  /** The information in the last prompt. */
  state: ShellState
  /** Whether the prompt of an outer shell or command line has appeared. */
  hasEnded = false
  /** The delivery method for long lines, and the length up to which it has been tested. */
  longLines: { readonly delivery: Delivery; readonly bytes: number } | null = null
  readonly #shared: SharedParts
  #isListing = false
  #hasLocale = false

  constructor(state: ShellState, traits: Traits, shared: SharedParts) {
    this.state = state
    this.traits = traits
    this.#shared = shared
  }

  /** Returns the text to type for a statement, or undefined if its lines are typed as they are. */
  wrap(statement: AnalysedStatement, su: readonly Program[]): string | undefined {
    const { traits } = this
    const options = { traits, su, isForced: this.state.prompt === 'foreign' }
    return traits.evalCommand === null
      ? undefined
      : chooseWrapping(statement, options, this.#shared.recording)
  }

  async exchange(input: Input, limits: Limits): Promise<LineResult> {
    const shared = this.#shared
    const { statement, isContinued } = input
    if (statement === undefined) return this.#deliver(input, limits)
    const exitStatus = isContinued ? null : await this.#predictExitStatus(statement, limits)
    if (statement.hasJob) shared.lastJobTime = performance.now()
    const result = await this.#deliver(input, limits)
    if (statement.hasJob) shared.lastJobTime = performance.now()
    if (statement.turnsEchoOff) shared.hasEcho = false
    let text = shared.jobNotices.remove(result.text + result.ending, statement).replace(MARK_LINE, '')
    if (this.hasEnded) text = this.joinLastOutput([text])
    if (result.hasPaged) text = text.replace(LESS_WARNING, '')
    const hasNotice = (this.hasEnded || !shared.terminal.isOpen) && this.traits.hasExitNotice
    if (exitStatus !== null || (hasNotice && statement.exits.length > 0))
      text = text.replace(EXIT_NOTICE, '$1')
    // A function or a trap may have called `exit`
    else if (hasNotice && !statement.mayEnd) text = text.replace(FINAL_EXIT_NOTICE, '')
    // A line without a command leaves `$?` as it is
    const isBlank = !isContinued && statement.isBlank && typeof result.status === 'number'
    const status = isBlank ? 0 : shared.terminal.isOpen ? result.status : (exitStatus ?? result.status)
    return { ...result, ...splitEnding(text), status }
  }

  async #deliver(input: Input, limits: Limits): Promise<LineResult> {
    const { send, ourPrompt, recording } = this.#shared
    const { evalCommand, editedCharacters, buildReadCommand } = this.traits
    const isLong = input.wrapped === undefined && measureLongestLine(input.line) > SHORT_LINE_BYTES
    const isEdited = evalCommand === null && !recording && editedCharacters?.test(input.line.trimStart())
    if ((isLong && this.longLines?.delivery === 'read') || isEdited) {
      // The quotes keep the echo from matching the prompt
      const result = await send({ line: buildReadCommand(`'_''${ourPrompt.mark}:+:> '`) }, limits)
      // Without the continuation prompt, `read` is not running, and the line editor would receive the line
      if (result.status !== '+') return { ...result, status: result.status || 1, hasFailed: true }
    }
    return send({ ...input, isLong }, limits)
  }

  /**
   * Resolves to the status of a statement that is only `exit`, because telnet cannot report it. A plain `exit`
   * does not fail because of an earlier command.
   */
  async #predictExitStatus(
    { commands, exits, text }: AnalysedStatement,
    limits: Limits,
  ): Promise<number | null> {
    if (commands.length !== 1 || exits.length !== 1 || /[()`]/.test(text)) return null
    const argument = exits[0]?.args[0] ?? '0'
    if (/^\d+$/.test(argument)) return Number(argument) % 256
    if (this.traits.evalCommand === null || !/^\$([\w?]+|\{\w+(:?-\d+)?\})$/.test(argument)) return null
    const { status } = await this.#shared.send(this.#toInput(` (exit ${argument}) && :`), limits)
    return typeof status === 'number' ? status : null
  }

  #toInput(line: string): Input {
    return { line, wrapped: this.state.prompt === 'foreign' ? wrapStatement(line, this.traits) : undefined }
  }

  /**
   * Resolves to a checksum of the state that commands may change. Resolves to null if two checksums could not
   * prove that nothing has changed, or if the probe would have side effects.
   */
  async readChecksum(commands: readonly AnalysedProgram[], limits: Limits): Promise<string | null> {
    const changes = commands.flatMap((each) => each.changes).filter(isLasting)
    if (changes.length === 0 || !changes.every((each) => each.needsProbe) || this.state.prompt !== 'intact')
      return null
    if (
      !this.traits.assignsWithSet &&
      commands.some((each) => each.name === 'set' && each.changes.length > 0)
    )
      return null
    // A trap may call a function after the second checksum
    const mayRunLater =
      commands.some(({ name }) => name === 'trap') && commands.some((each) => each.isInFunction)
    if (mayRunLater || this.#mayLoseJob(commands)) return null
    await this.#setListing(false, limits)
    const probe = this.traits.buildStateProbe([...new Set(changes.flatMap(({ variable }) => variable ?? []))])
    const text = await this.#runInternal(`${probe} | cksum | sed s/^/_czmq_sum:/`, limits)
    return /_czmq_sum:\d+\s+\d+/.exec(text ?? '')?.[0] ?? null
  }

  /** Gives an input the variables for `file-names.ts` if it needs them, and otherwise removes them. */
  async prepareListing({ statement, isContinued, isAfterJob }: Input, limits: Limits): Promise<void> {
    // The reply to an extra line would contain output of the script's jobs
    if (isContinued || isAfterJob || (!statement?.hasJob && this.#mayLoseJob(statement?.commands ?? [])))
      return
    await this.#setListing(statement?.isListing === true, limits)
  }

  /** Sets a locale if the shell could not read a text without one. The locale stays, because variables may keep the text. */
  async prepareLocale(text: string, limits: Limits): Promise<void> {
    if (this.#hasLocale || !this.traits.needsLocale || !this.#shared.isUtf8 || !/\P{ASCII}/u.test(text))
      return
    await this.#setListing(false, limits)
    await this.#runInternal(this.traits.listing.locale, limits)
    this.#hasLocale = true
  }

  /** Returns whether commands use jobs. After an extra line, a shell may forget a job that has ended. */
  #mayLoseJob(commands: readonly Program[]): boolean {
    return (
      this.#shared.lastJobTime !== null &&
      commands.some(({ name, terminator }) => terminator === '&' || JOB_BUILTINS.has(name))
    )
  }

  async #setListing(isListing: boolean, limits: Limits): Promise<void> {
    if (isListing === this.#isListing) return
    const { save, quoting, locale, restore } = this.traits.listing
    await this.#runInternal(
      isListing ? [save, quoting, ...(this.#shared.isUtf8 ? [locale] : [])].join('; ') : restore,
      limits,
    )
    this.#isListing = isListing
  }

  /**
   * Runs a command that has no single quotes, and keeps `$?`, `$_` and `PIPESTATUS`. Resolves to the output, or to
   * null if the command cannot be sent.
   */
  async #runInternal(command: string, { timeout, signal }: Limits): Promise<string | null> {
    const { terminal, dialogue, recording, send } = this.#shared
    const run = async (line: string) => {
      const { wrapped } = this.#toInput(line)
      if (!terminal.isOpen || line.length > SHORT_LINE_BYTES || recording?.has(wrapped ?? line) === false)
        return null
      dialogue.selectRules()
      return send({ line, wrapped }, { timeout: Math.max(timeout, INTERNAL_TIMEOUT_MS), signal })
    }
    const result = await run(this.traits.buildInternal(command))
    if (result === null) return null
    const { text, status } = result
    const statuses = /^pipe:([^:]*):$/m.exec(text)?.[1]?.match(/\d+/g) ?? []
    if (typeof status !== 'number' || statuses.length < 2) return text
    const pipeline = statuses.map((each) => `(exit ${each})`).join(' | ')
    // Whether the pipeline gives the same `$?` depends on `!` and `pipefail`. With `!` or `&&`, `set -e` ignores it
    const lines =
      status === 0
        ? [` ! ${pipeline}`, ` ${pipeline}`]
        : [` ${pipeline} && :`, ` ! ${pipeline}`, ` (exit ${status}) && :`]
    for (const line of lines) if ((await run(line))?.status === status) break
    return text
  }

  /** Probes for a way to deliver a line of this length intact, and sets `longLines`. */
  async probeLongLines(bytes: number, limits: Limits): Promise<void> {
    const { terminal, ourPrompt, send } = this.#shared
    const deliveries = this.longLines?.delivery === 'read' ? (['read'] as const) : this.traits.deliveries
    for (const delivery of deliveries) {
      this.longLines = { delivery, bytes }
      if ((await this.#deliver({ line: buildProbe(bytes) }, limits)).status === 0) return
      if (delivery === 'read') continue
      // The shell runs the fragments of a truncated probe as separate commands, each followed by a prompt.
      // Skip them all by waiting for the prompt with the sentinel status
      await send({ line: ` (exit ${SENTINEL_STATUS})` }, limits)
      const isLast = () => ourPrompt.read(terminal.screen.pendingText)?.status === SENTINEL_STATUS
      await terminal.until(() => (isLast() ? { value: null, quiet: 0 } : null), limits)
    }
    this.longLines = null
  }

  /** Discards an incomplete statement. */
  async interrupt(limits: Limits): Promise<void> {
    const { terminal, dialogue, ourPrompt } = this.#shared
    const { keys, quiet } = this.traits.interrupt
    dialogue.selectRules()
    terminal.screen.clear()
    terminal.type(keys, limits)
    const find = (line: string) => ourPrompt.read(line) && { value: null, quiet }
    await dialogue.until({ line: () => terminal.screen.pendingText, find }, limits)
  }

  /**
   * Joins the lines of an output. If the output lacks a final line break, its last part is on the prompt's
   * line.
   */
  joinOutput(lines: readonly string[], promptLine: string): string {
    const rest = this.traits.addsLineBreak ? [] : [this.#shared.ourPrompt.textBefore(promptLine)]
    return [...lines, ...rest].join('\n')
  }

  /** Joins the lines that the shell has printed before it ended. */
  joinLastOutput(lines: readonly string[]): string {
    const text = lines.join('\n')
    if (this.traits.addsLineBreak) return text.replace(/\n$/, '')
    return this.traits.promptsAtExit ? this.#shared.ourPrompt.textBefore(text) : text
  }
}
