import { AuthenticationFailed, ConnectionLost, ConnectionRefused, Timeout } from '../target/errors.ts'
import type { Secret } from '../target/secret.ts'
import type { Keyring } from './keyring.ts'
import { pagerLength, type Rule, type Rules, ruleForEvent, ruleForLine } from './machine.ts'
import type { Modes } from './modes.ts'
import { Ended, type Finding, type Limits, type Terminal } from './terminal.ts'

const FAILURES = { AuthenticationFailed, ConnectionLost, ConnectionRefused }
/** A question on the last line is complete when nothing follows it for so many ms. */
const SETTLE = 5

/** A rule says that the command has failed with this question, which has no answer. */
export class Unanswered extends Error {}

export interface DialogueOptions {
  terminal: Terminal
  keyring: Keyring
  modes: Modes
  /** Is told each new state. */
  onState?: ((state: string) => void) | undefined
}

/** What a dialogue waits for. */
export interface Looker<T> {
  /** The last line, or null while nothing can be a reply. */
  line(): string | null
  find(line: string): Finding<T> | null
  /** The least silence in ms before anything on the last line counts. */
  least?(): number
}

/** Answers what the device asks by rules, until something else is found. */
export class Dialogue {
  /** Has a rule said that the command has failed? */
  hasFailed = false
  /** The questions that were answered with a line. */
  questions: string[] = []
  /** Numbers of the lines on the screen whose questions are not output. */
  hidden: number[] = []
  modes: Modes
  #state = 'connecting'
  /** Rules with `wait` that have been followed. */
  readonly #confirmed = new Set<Rule>()
  readonly #options: DialogueOptions

  constructor(options: DialogueOptions) {
    this.#options = options
    this.modes = options.modes
  }

  /** A new command. */
  begin(): void {
    this.hasFailed = false
    this.questions = []
    this.hidden = []
  }

  /** Has a question been answered with a line? */
  get isAnswered(): boolean {
    return this.questions.length > 0
  }

  /** `connecting`, `login`, `learning`, a state to which a rule has led, or a mode. */
  get state(): string {
    return this.#state
  }

  enter(state: string): void {
    if (state === this.#state) return
    this.#state = state
    this.#options.onState?.(state)
  }

  /** The prompt of a mode is next: after a login, it has to be learned. */
  expect(): void {
    if (!this.modes.has(this.#state)) this.enter('learning')
  }

  /** Resolves to what `looker` finds. */
  async until<T>(looker: Looker<T>, rules: Rules, limits: Limits): Promise<T> {
    let silences = 0
    for (;;)
      try {
        const found = await this.#options.terminal.until(() => this.#look(looker, rules), limits)
        if ('value' in found) return found.value
        silences = 0
        await this.#follow(found.rule, found.line, rules)
      } catch (error) {
        const rule = this.#ruleFor(error, rules)
        if (rule === null || (error instanceof Timeout && ++silences > (rule.times ?? 1))) throw error
        await this.#follow(rule, looker.line() ?? '', rules)
        if (error instanceof Ended) throw new Ended(null, true)
      }
  }

  #look<T>(looker: Looker<T>, rules: Rules): Finding<{ rule: Rule; line: string } | { value: T }> | null {
    const line = looker.line()
    if (line === null) return null
    const least = looker.least?.() ?? 0
    const rule = line.trim() === '' ? null : ruleForLine(this.state, line, rules)
    // The rest of a pager that has already got its key may arrive late
    if (rule !== null && !(isKey(rule.send) && this.#options.terminal.screen.hasPager)) {
      const wait = this.#confirmed.has(rule) ? 0 : (rule.wait ?? 0)
      return { value: { rule, line }, quiet: Math.max(SETTLE, wait, least) }
    }
    const found = looker.find(line)
    return found && { value: { value: found.value }, quiet: found.quiet && Math.max(found.quiet, least) }
  }

  #ruleFor(error: unknown, rules: Rules): Rule | null {
    if (error instanceof Timeout) return ruleForEvent(this.state, 'silence', rules)
    return error instanceof Ended ? ruleForEvent(this.state, 'end', rules) : null
  }

  async #follow(rule: Rule, line: string, rules: Rules): Promise<void> {
    await this.#act(rule, line)
    const { to } = rule
    if (to === undefined) return
    if (this.modes.has(to)) return this.expect()
    this.enter(to)
    const next = ruleForEvent(to, `entered ${to}`, rules)
    if (next !== null) await this.#act(next, line)
  }

  async #act(rule: Rule, line: string): Promise<void> {
    const { send, fail } = rule
    if (fail !== undefined && fail !== 'CommandFailed')
      throw new FAILURES[fail](`The device said: ${line.trim()}`)
    this.hasFailed ||= fail !== undefined
    if (fail !== undefined && send === undefined) throw new Unanswered(line)
    if (rule.wait !== undefined) this.#confirmed.add(rule)
    await this.#send(rule, line)
  }

  async #send(rule: Rule, line: string): Promise<void> {
    const { terminal } = this.#options
    const { screen } = terminal
    const sending = typeof rule.send === 'function' ? rule.send(line) : rule.send
    if (rule.hide) this.hidden.push(screen.count)
    // The line of a pager is no output, the question of a program is
    if (isKey(rule.send) && line === screen.waiting) screen.removePager(pagerLength(rule, line))
    else screen.pass()
    if (!isKey(rule.send)) this.questions.push(line)
    if (sending !== undefined) terminal.type(await this.#textOf(sending))
  }

  async #textOf(sending: string | { key: string } | { secret: string } | Secret): Promise<string> {
    if (typeof sending === 'string') return `${sending}\r`
    if ('key' in sending) return sending.key
    const { keyring } = this.#options
    const text = 'secret' in sending ? keyring.take(sending.secret) : keyring.reveal(sending, 'answer')
    return `${await text}\r`
  }
}

function isKey(send: Rule['send']): boolean {
  return typeof send === 'object' && 'key' in send
}
