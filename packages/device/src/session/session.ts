import { anySignal } from '../common/any-signal.ts'
import { ModeUnreachable } from '../target/errors.ts'
import type { Secret } from '../target/secret.ts'
import type { Behaviour } from './behaviour.ts'
import { Conversation } from './conversation.ts'
import { Dialogue } from './dialogue.ts'
import type { Keyring } from './keyring.ts'
import { checkAnswers, checkLines } from './line-checks.ts'
import { LineTooLong, SHORT_LINE_BYTES } from './long-lines.ts'
import { type Rule, ruleForEvent } from './machine.ts'
import type { Way } from './modes.ts'
import { SECRET_QUESTION } from './password-question.ts'
import type { Redactor } from './redact.ts'
import { failsCheck, isRefusal } from './refusal.ts'
import { type Limits, Terminal } from './terminal.ts'
import type { Transport } from './transport.ts'

/** So much of the output the last lines are looked for in, and so much before it that a secret may end in. */
const SCREEN = 8192
const MARGIN = 1024
/** So many ms a device has for each command before the session is closed. */
const FAREWELL = 1000
/** A step that leaves one level of a mode is sent at most so many times. */
const LEVELS = 16

export interface SessionOptions {
  transport: Transport
  behaviour: Behaviour
  keyring: Keyring
  redactor: Redactor
  /** The longest silence in a login, in ms. */
  connectTimeout: number
  /** So many ms without anything new after a prompt end a reply. */
  settle: number
  /** Is the far end known to be a shell, whatever its prompt looks like? */
  isShell?: (() => boolean) | undefined
  /** The transport plays a transcript, which has every line whole. */
  isReplay?: boolean | undefined
  /** Is told each new state. */
  onState?: ((state: string) => void) | undefined
}

export interface Request extends Limits {
  answers?: readonly (readonly [question: RegExp, answer: string | Secret])[] | undefined
  /** The command changes the prompt in a way that no driver knows. */
  newPrompt?: boolean | undefined
}

export interface Output {
  readonly text: string
  /** The exit status, if a shell has run the command. */
  readonly status: number | null
  /** `false` if a shell did not run the command, because a quote, a bracket or a block in it has no end. */
  readonly isComplete: boolean
  readonly isRefused: boolean
  /** It is refused whatever its text is: by a rule, or because the device shows the line again. */
  readonly hasFailed?: boolean
  /** The echo shows that the device has dropped the characters outside ASCII. */
  readonly lacksCharacters?: boolean
  /** The questions that were answered. They are part of `text`. */
  readonly questions?: readonly string[]
}

/** Where in its command line a device is. */
export interface Position {
  readonly mode: string
  readonly prompt: string
  readonly isShell: boolean
}

export interface StepLimits extends Limits {
  /** Is called with each line that is sent on the way, its output, and the mode in which it was sent. */
  onStep?: ((line: string, output: Output, from: string) => void) | undefined
}

/** A step to another mode that the device has refused, and what it said. */
export interface RefusedStep {
  readonly step: Way
  readonly output: Output
}

/** A login at a device: its prompt is learned, and then commands are exchanged for their output. */
export class Session {
  #options: SessionOptions
  readonly #terminal: Terminal
  readonly #dialogue: Dialogue
  readonly #conversation: Conversation
  /** Closing a transport ends only what it has started so far, so one that is still opening needs a signal. */
  #opening: AbortController | null = null
  #isReady = false

  constructor(options: SessionOptions) {
    this.#options = options
    this.#terminal = new Terminal(options.transport)
    const { behaviour, keyring, onState } = options
    this.#dialogue = new Dialogue({ terminal: this.#terminal, keyring, modes: behaviour.modes, onState })
    this.#conversation = new Conversation({ ...options, terminal: this.#terminal, dialogue: this.#dialogue })
  }

  get state(): string {
    return this.#terminal.isOpen ? this.#dialogue.state : 'closed'
  }

  /** The mode that the device is in, or null before the login is complete and after the end. */
  get mode(): string | null {
    return this.#isReady && this.#terminal.isOpen ? this.#conversation.mode : null
  }

  /** The last prompt, with the line above it if that says where the device is. It is kept after the end of the session. */
  get position(): Position {
    const { mode, text, isShell } = this.#conversation.prompts
    return { mode, prompt: text, isShell }
  }

  /** Does the last prompt say that a trial commit waits to be confirmed? */
  get hasCountdown(): boolean {
    return this.#conversation.hasCountdown
  }

  /** The last 20 lines, without secrets. */
  get screen(): string {
    const last = this.#terminal.screen.last(64).join('\n')
    const all = this.#options.redactor.hideAll(last.slice(-SCREEN - MARGIN))
    // A secret may have begun before it
    const isCut = last.length > SCREEN + MARGIN
    return (isCut ? all.slice(MARGIN) : all).split('\n').slice(-20).join('\n')
  }

  /**
   * Logs in, and learns the prompt.
   *
   * @param own the device's own rules, which come before those of its driver
   */
  async logIn(signal: AbortSignal | undefined, own: readonly Rule[]): Promise<void> {
    const { transport, keyring, connectTimeout, behaviour } = this.#options
    keyring.begin()
    this.#opening = new AbortController()
    const opening = this.#opening.signal
    await transport.open(this.#terminal, signal === undefined ? opening : anySignal(signal, opening))
    this.#opening = null
    this.#dialogue.enter('login')
    await this.#conversation.learn([own, ...behaviour.rules], { timeout: connectTimeout, signal })
  }

  /** Goes on with another driver. */
  use(behaviour: Behaviour): void {
    this.#options = { ...this.#options, behaviour }
    this.#conversation.use(behaviour)
  }

  /** Prepares the session after the login. Resolves to the step to the driver's first mode if the device has refused it. */
  async setUp(signal: AbortSignal | undefined, own: readonly Rule[]): Promise<RefusedStep | null> {
    const limits = { timeout: this.#options.connectTimeout, signal }
    await this.#entered(own, limits)
    const refused = await this.#start(own, limits)
    if (refused !== null) return refused
    for (const line of this.#options.behaviour.setUp) await this.#exchange(line, own, limits)
    this.#isReady = true
    return null
  }

  /** Ends the session. A device that is in a mode of its driver gets the commands for that first. */
  async close(): Promise<void> {
    const { tearDown } = this.#options.behaviour
    if (this.mode !== null && tearDown.length > 0) await this.#tearDown(tearDown).catch(() => {})
    await this.abandon()
  }

  /** Ends a session in which nobody knows what the device would still send. */
  abandon(): Promise<void> {
    this.#isReady = false
    this.#opening?.abort()
    return this.#options.transport.close()
  }

  /** Runs a command of one or more lines, and stops at the first one that fails. */
  async run(command: string, own: readonly Rule[], request: Request): Promise<Output> {
    const texts: string[] = []
    let output: Output = { text: '', status: null, isComplete: true, isRefused: false }
    const lines = command.split(/\r?\n/)
    if (this.#conversation.prompts.isShell) checkAnswers(request.answers)
    const lastLong = lines.findLastIndex((line) => Buffer.byteLength(line) > SHORT_LINE_BYTES)
    for (const [index, line] of lines.entries()) {
      // A line may have started another program. A probe must not become part of a quote or a block
      if (output.isComplete && index <= lastLong && (index === 0 || this.#conversation.longLines === null))
        await this.checkLength(lines.slice(index).join('\n'), own, request).catch((error: unknown) => {
          throw error instanceof LineTooLong ? Object.assign(error, { linesSent: index }) : error
        })
      output = await this.#line(line, own, request)
      if (output.text !== '') texts.push(output.text)
      if (output.isRefused || (output.status ?? 0) !== 0) break
    }
    if (!output.isComplete)
      await this.#conversation.interrupt([own, ...this.#options.behaviour.rules], request)
    return { ...output, text: texts.join('\n') }
  }

  /** @throws LineTooLong unless each line of a command would arrive whole */
  async checkLength(command: string, own: readonly Rule[], limits: Limits): Promise<void> {
    const { behaviour, isReplay } = this.#options
    if (isReplay) return
    const hasModes = behaviour.modes.names.length > 0
    await checkLines(this.#conversation, command, { hasModes, rules: [own, ...behaviour.rules], limits })
  }

  /**
   * Leads to a mode by the shortest path. Resolves to the step that the device has refused, or to null.
   *
   * @throws ModeUnreachable if the driver has no path
   */
  async enter(mode: string, own: readonly Rule[], limits: StepLimits): Promise<RefusedStep | null> {
    const { modes } = this.#options.behaviour
    const path = modes.path(this.#conversation.mode, mode)
    if (path === null) throw new ModeUnreachable(modes.adviceFor(this.#conversation.mode, mode))
    for (const step of path) {
      const output = await this.#step(step, own, limits)
      if (this.#conversation.mode !== step.to) return { step, output }
    }
    return null
  }

  /** A step is repeated as long as it only leads to another level of the same mode. */
  async #step({ first, send }: Way, own: readonly Rule[], limits: StepLimits): Promise<Output> {
    const type = async (line: string) => {
      const from = this.#conversation.mode
      const output = await this.#line(line, own, limits)
      limits.onStep?.(line, output, from)
      return output
    }
    if (first !== undefined) await type(first)
    for (let level = 1; ; level++) {
      const before = this.position
      const output = await type(send)
      const { mode, prompt } = this.position
      const isLevel = mode === before.mode && prompt.replace(/\d/g, '') !== before.prompt.replace(/\d/g, '')
      if (!isLevel || output.isRefused || level === LEVELS) return output
    }
  }

  /** Without the secrets for it, commands run in the mode that the login leads to. */
  async #start(own: readonly Rule[], limits: Limits): Promise<RefusedStep | null> {
    const { behaviour, keyring } = this.#options
    if (behaviour.start === null) return null
    const path = behaviour.modes.path(this.#conversation.mode, behaviour.start)
    const isOpen = path?.every(({ secret }) => secret === undefined || keyring.has(secret))
    return isOpen ? this.enter(behaviour.start, own, limits) : null
  }

  async #tearDown(commands: readonly string[]): Promise<void> {
    const limits = { timeout: FAREWELL }
    const { start } = this.#options.behaviour
    if (start !== null && this.mode !== start) await this.enter(start, [], limits)
    for (const line of commands) if (this.mode !== null) await this.#exchange(line, [], limits)
  }

  async #line(line: string, own: readonly Rule[], request: Request): Promise<Output> {
    const before = this.#conversation.mode
    const output = await this.#exchange(line, own, request)
    if (this.#terminal.isOpen && this.#conversation.mode !== before) await this.#entered(own, request)
    return output
  }

  /** A rule may have a command for each time that a mode is entered. */
  async #entered(own: readonly Rule[], limits: Limits): Promise<void> {
    const { mode } = this.#conversation
    const rule = ruleForEvent(mode, `entered ${mode}`, [own, ...this.#options.behaviour.rules])
    if (typeof rule?.send === 'string') await this.#exchange(rule.send, own, limits)
  }

  async #exchange(line: string, own: readonly Rule[], request: Request): Promise<Output> {
    const { behaviour, keyring } = this.#options
    keyring.begin()
    const answers = (request.answers ?? []).map(([when, answer]): Rule => ({ when, send: () => answer }))
    const secret = behaviour.modes.secretOf(line)
    const step: Rule[] = secret === null ? [] : [{ when: SECRET_QUESTION, send: { secret } }]
    const rules = [answers, own, step, ...behaviour.rules]
    const answer = await this.#conversation.exchange(line, rules, request)
    const { text, status, hasFailed = false, questions = [], lacksCharacters = false, isStuck } = answer
    if (isStuck) await this.abandon()
    const isFailure = () => isRefusal(text, behaviour.refusals) || failsCheck(line, text, behaviour.checks)
    return {
      text,
      status: status === '+' ? null : status,
      isComplete: status !== '+',
      isRefused: hasFailed || (status === null && isFailure()),
      hasFailed,
      questions,
      lacksCharacters,
    }
  }
}
