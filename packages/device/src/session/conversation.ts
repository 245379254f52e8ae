import { ConnectionLost } from '../target/errors.ts'
import type { Behaviour } from './behaviour.ts'
import { type Dialogue, Unanswered } from './dialogue.ts'
import type { Echoing } from './echo.ts'
import { type End, Exchange, type ExchangeParts, LEAVING } from './exchange.ts'
import { learnPrompt } from './learn.ts'
import { DELIVERIES, type Delivery, longestLineOf, probeOf, SHORT_LINE_BYTES } from './long-lines.ts'
import type { Rules } from './machine.ts'
import { leadOf, outputOf } from './output.ts'
import { Prompts, RENEWED } from './prompts.ts'
import { type Dialect, dialectOfPrompt, dialectOfReply, shellPrompt } from './shell-prompt.ts'
import { Ended, type Limits, type Terminal } from './terminal.ts'

const [INTERRUPT, ERASE_LINE] = ['\x03', '\x15']
/** A prompt has at most this many lines. */
const PROMPT_LINES = 5
/** An exit status that no part of a probe has. */
const LAST_STATUS = 77

export interface Answer {
  readonly text: string
  /** The exit status if a shell has run the line, or "+" if it waits for more. */
  readonly status: number | '+' | null
  /** A rule says that the command has failed, or the device shows it again to be corrected. */
  readonly hasFailed?: boolean
  /** The echo shows that the device has dropped the characters outside ASCII. */
  readonly lacksCharacters?: boolean
  /** The questions that were answered. They are part of `text`. */
  readonly questions?: readonly string[]
  /** It has failed with a question that has no answer, so nothing else can be sent. */
  readonly isStuck?: boolean
}

export interface ConversationOptions {
  terminal: Terminal
  dialogue: Dialogue
  behaviour: Behaviour
  settle: number
  /** Is the far end known to be a shell, whatever its prompt looks like? */
  isShell?: (() => boolean) | undefined
}

/** Exchanges lines for what the device prints, and knows by its prompts which mode it is in. */
export class Conversation {
  readonly prompts: Prompts
  /** Does the line of a waiting trial commit stand above the last prompt? */
  hasCountdown = false
  /** How the present shell gets long lines, and the length for which that has been tried. */
  longLines: { readonly delivery: Delivery; readonly bytes: number } | null = null
  readonly #options: ConversationOptions
  readonly #shell = shellPrompt()
  #behaviour: Behaviour
  #echoing: Echoing = 'unknown'
  #dialect: Dialect = 'posix'

  constructor(options: ConversationOptions) {
    this.#options = options
    this.#behaviour = options.behaviour
    this.prompts = new Prompts(options.behaviour.modes, options.settle)
  }

  /** The driver's mode with this prompt, `exec` if it has no modes, or `other`. */
  get mode(): string {
    return this.prompts.mode
  }

  /** Goes on with another driver. */
  use(behaviour: Behaviour): void {
    this.#behaviour = behaviour
    this.prompts.use(behaviour.modes)
    this.#options.dialogue.modes = behaviour.modes
    this.#options.dialogue.enter(this.mode)
  }

  /** Sends a line, and waits for the next prompt. */
  async exchange(
    line: string,
    rules: Rules,
    limits: Limits & { newPrompt?: boolean | undefined },
  ): Promise<Answer> {
    const { dialogue } = this.#options
    const isNew = limits.newPrompt === true || this.#behaviour.relearn.some((each) => line.search(each) >= 0)
    const isLong = this.prompts.isShell && longestLineOf(line) > SHORT_LINE_BYTES
    if (isLong && this.longLines?.delivery === 'read') {
      const answer = await this.exchange(this.#shell.reader(this.#dialect), rules, limits)
      // The line editor would get the line, and cut it
      if (answer.status !== '+') return { ...answer, status: answer.status || 1, hasFailed: true }
    }
    const exchange = this.#exchangeOf(line, isNew ? 'soon' : null, isLong)
    try {
      const end = await this.#run(exchange, rules, limits)
      const text = this.#outputOf(line, exchange, end)
      const hasFailed = dialogue.hasFailed || end === 'retyped'
      const { questions } = dialogue
      // An outer shell may be of another kind
      if (LEAVING.test(line)) this.longLines = null
      if (end === 'new') await this.learn(rules, limits, this.prompts.isShell ? 'shell' : 'other')
      // A rule may have led to another state
      dialogue.enter(this.mode)
      const { lacksCharacters } = exchange.echo
      return {
        text,
        status: isShellEnd(end) ? end.shell.status : null,
        hasFailed,
        questions,
        lacksCharacters,
      }
    } catch (error) {
      return this.#lastOf(line, exchange, error)
    }
  }

  /** Tries how a line of this length reaches the shell whole, and sets `longLines`. */
  async tryLongLines(bytes: number, rules: Rules, limits: Limits): Promise<void> {
    const { terminal } = this.#options
    const deliveries = this.longLines?.delivery === 'read' ? (['read'] as const) : DELIVERIES[this.#dialect]
    for (const delivery of deliveries) {
      this.longLines = { delivery, bytes }
      if ((await this.exchange(probeOf(bytes), rules, limits)).status === 0) return
      if (delivery === 'read') continue
      // The rest of a line that was cut may get prompts of its own, so only the status tells which one is the last
      await this.exchange(` (exit ${LAST_STATUS})`, rules, limits)
      const isLast = () => this.#shell.read(terminal.screen.waiting)?.status === LAST_STATUS
      await terminal.until(() => (isLast() ? { value: null, quiet: 0 } : null), limits)
    }
    this.longLines = null
  }

  /** The answer to a command after which there is no prompt. */
  #lastOf(line: string, exchange: Exchange, error: unknown): Answer {
    const text = () => this.#outputOf(line, exchange, null)
    if (error instanceof Unanswered) return { text: text(), status: null, hasFailed: true, isStuck: true }
    if (!(error instanceof Ended)) throw error
    if (error.isExpected || (error.failure === null && LEAVING.test(line)))
      return { text: text(), status: null }
    throw error.failure ?? new ConnectionLost('The device ended the session while a command was running')
  }

  /** Learns the prompt. A shell then gets one of ours. */
  async learn(rules: Rules, limits: Limits, before: 'login' | 'shell' | 'other' = 'login'): Promise<void> {
    const { terminal, dialogue, settle, isShell } = this.#options
    const { modes, logs } = this.#behaviour
    const prompt = await learnPrompt({ terminal, dialogue, modes, logs, settle }, rules, limits)
    const lead = this.#withoutCountdown(prompt.lead)
    this.prompts.show({ ...prompt, lead }, lead.at(-1))
    // It may be another program
    this.longLines = null
    this.#echoing = 'unknown'
    const dialect = dialectOfPrompt(terminal.screen.head)
    const isKnown = dialect !== null || isShell?.() === true
    if (this.prompts.mayBeShell && (isKnown || this.prompts.isLikeShell(before)))
      await this.#setPrompt(dialect ?? 'posix', rules, limits)
    dialogue.enter(this.mode)
  }

  /** Tries one dialect, and then the one that the reply points to. What accepts neither keeps its prompt. */
  async #setPrompt(first: Dialect, rules: Rules, limits: Limits): Promise<void> {
    const tried = new Set<Dialect>()
    let end: End = 'new'
    for (let next: Dialect = first; !tried.has(next); ) {
      tried.add(next)
      end = await this.#run(this.#exchangeOf(this.#shell.command(next), 'late'), rules, limits)
      this.#dialect = next
      if (isShellEnd(end)) return
      next = dialectOfReply(this.#options.terminal.screen.last(20).join('\n')) ?? 'posix'
    }
    if (end !== 'new') return
    const { terminal, dialogue, settle } = this.#options
    this.prompts.show(await learnPrompt({ ...this.#behaviour, terminal, dialogue, settle }, rules, limits))
  }

  /** A shell would wait for the rest of a line that is not complete. */
  async interrupt(rules: Rules, limits: Limits): Promise<void> {
    const { terminal, dialogue } = this.#options
    terminal.screen.clear()
    // Without its editor, zsh notices the interrupt only at the end of a line
    const isZsh = this.#dialect === 'zsh'
    terminal.type(isZsh ? `${INTERRUPT}\r` : INTERRUPT)
    const found = { value: null, quiet: isZsh ? RENEWED : 0 }
    const find = (line: string) => (this.#shell.read(line) === null ? null : found)
    await dialogue.until({ line: () => terminal.screen.waiting, find }, rules, limits)
  }

  #exchangeOf(line: string, newPrompt: ExchangeParts['newPrompt'], isLong = false): Exchange {
    const { terminal, dialogue } = this.#options
    const { prompts } = this
    const inShell = this.#dialect === 'fish' ? 'first line' : 'optional'
    const echoing = prompts.isShell ? inShell : this.#echoing
    const { logs } = this.#behaviour
    dialogue.begin()
    return new Exchange(line, {
      terminal,
      dialogue,
      prompts,
      shell: this.#shell,
      logs,
      echoing,
      newPrompt,
      isLong,
    })
  }

  async #run(exchange: Exchange, rules: Rules, limits: Limits): Promise<End> {
    const end = await exchange.run(rules, limits)
    const { echo } = exchange
    if (echo.hasLetters && !this.prompts.isShell) this.#echoing = echo.start === null ? 'optional' : 'always'
    if (end === 'retyped') this.#options.terminal.type(ERASE_LINE)
    if (typeof end === 'string') return end
    if ('shell' in end) this.prompts.showShell(end.shell)
    else this.#showPrompt(end.prompt, this.#withoutCountdown(exchange.above))
    return end
  }

  /** With another prompt, other lines can stand before it. */
  #showPrompt(prompt: NonNullable<Prompts['last']>, above: readonly string[]): void {
    const { last } = this.prompts
    const isSame = prompt === last && !this.prompts.isShell
    this.prompts.show(isSame ? prompt : { ...prompt, lead: leadOf(above, last?.lead ?? []) }, above.at(-1))
  }

  /** The line of a waiting trial commit belongs to the prompt, but appears and disappears while the prompt stays the same. */
  #withoutCountdown<Lines extends readonly string[]>(lines: Lines): Lines | string[] {
    const { countdown } = this.#behaviour
    if (countdown === undefined) return lines
    const at = lines.slice(-PROMPT_LINES).findLastIndex((line) => line.search(countdown) >= 0)
    this.hasCountdown = at >= 0
    return at < 0 ? lines : lines.toSpliced(Math.max(0, lines.length - PROMPT_LINES) + at, 1)
  }

  /** @param end how it ended, or null if no prompt has followed */
  #outputOf(command: string, exchange: Exchange, end: End | null): string {
    const lines = this.#withoutCountdown(exchange.lines(end))
    const logs = this.prompts.isShell ? [] : this.#behaviour.logs
    if (end === null) return outputOf(lines, { command, logs })
    const { isAnswered } = this.#options.dialogue
    // The return behind an answer of one key gets a prompt of its own
    const first = isAnswered ? lines.findIndex((line) => this.#shell.isIn(line)) : -1
    const [last = ''] = lines.splice(first)
    // Output without a line break at its end stands before the prompt
    if (isShellEnd(end))
      return outputOf(this.#dialect === 'fish' ? lines : [...lines, this.#shell.cut(last)], { command, logs })
    if (typeof end === 'object' && end.before !== undefined)
      return outputOf([...lines, end.before], { command, logs })
    return outputOf(lines, { command, logs, prompt: this.prompts.last ?? undefined, isAnswered })
  }
}

function isShellEnd(end: End): end is Extract<End, { shell: unknown }> {
  return typeof end === 'object' && 'shell' in end
}
