import { AuthenticationFailed, ConnectionLost, ConnectionRefused, Timeout } from '../target/errors.ts'
import type { Secret } from '../target/secret.ts'
import type { Keyring } from './keyring.ts'
import { pagerLength, type Rule, type Rules, ruleForEvent, ruleForLine } from './machine.ts'
import type { Modes } from './modes.ts'
import { Ended, type Finding, type Limits, type Terminal } from './terminal.ts'

const FAILURES = { AuthenticationFailed, ConnectionLost, ConnectionRefused }
/** The silence after which a question on the last line counts as complete. */
const SETTLE = 5

/** Thrown when a rule marks a question as a failure and has no answer for it. */
export class Unanswered extends Error {}

export interface DialogueOptions {
  terminal: Terminal
  keyring: Keyring
  modes: Modes
  /** Called with each new state. */
  onState?: ((state: string) => void) | undefined
}

/** The condition that a dialogue waits for. */
export interface Looker<T> {
  /** Returns the last line, or null while nothing on the screen can be a reply. */
  line(): string | null
  find(line: string): Finding<T> | null
  /** Returns the minimum silence in ms before the last line is acted on. */
  least?(): number
}

/** Answers the device's questions according to rules, until an awaited condition is met. */
export class Dialogue {
  /** Whether a rule has marked the command as failed. */
  hasFailed = false
  /** The questions that were answered with a line. */
  questions: string[] = []
  /** The screen line numbers of the questions that are excluded from the output. */
  hidden: number[] = []
  modes: Modes
  #state = 'connecting'
  /** The rules with `wait` that have already fired, and so need not wait again. */
  readonly #confirmed = new Set<Rule>()
  readonly #options: DialogueOptions

  constructor(options: DialogueOptions) {
    this.#options = options
    this.modes = options.modes
  }

  /** Resets the state for a new command. */
  begin(): void {
    this.hasFailed = false
    this.questions = []
    this.hidden = []
  }

  /** Whether a question has been answered with a line. */
  get isAnswered(): boolean {
    return this.questions.length > 0
  }

  /** The current state: `connecting`, `login`, `learning`, a state set by a rule, or a mode. */
  get state(): string {
    return this.#state
  }

  enter(state: string): void {
    if (state === this.#state) return
    this.#state = state
    this.#options.onState?.(state)
  }

  /** Prepares for a mode's prompt. During a login, this enters the state `learning`. */
  expect(): void {
    if (!this.modes.has(this.#state)) this.enter('learning')
  }

  /** Answers questions until `looker` finds a value, and resolves to that value. */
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
    // Do not answer a pager twice: the rest of its line may arrive after its key was sent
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
    // A pager's line is removed from the output, but a program's question stays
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
