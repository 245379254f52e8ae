import { setTimeout } from 'node:timers/promises'
import { anySignal } from '../common/any-signal.ts'
import { ModeUnreachable } from '../target/errors.ts'
import type { Secret } from '../target/secret.ts'
import type { Behaviour } from './behaviour.ts'
import { Conversation } from './conversation.ts'
import { Dialogue } from './dialogue.ts'
import type { Keyring } from './keyring.ts'
import { checkAnswers, checkLines } from './line-checks.ts'
import { LineTooLong, SHORT_LINE_BYTES } from './long-lines.ts'
import { findRuleForEvent, type Rule, type Rules } from './machine.ts'
import type { Transition } from './modes.ts'
import { PASSWORD_QUESTION, SECRET_QUESTION, SU_RULE } from './password-question.ts'
import type { Redactor } from './redact.ts'
import { failsCheck, isRefusal, withoutBannerWarning } from './refusal.ts'
import { type Input, Script } from './script.ts'
import { ShellResults } from './shell-results.ts'
import { type Limits, Terminal } from './terminal.ts'
import type { Recording, Transport } from './transport.ts'

/**
 * The number of trailing characters that `screen` covers. `REDACTION_MARGIN` more characters are searched for
 * secrets, so that a secret is still recognised if the cut falls inside it.
 */
const SCREEN_LENGTH = 8192
const REDACTION_MARGIN = 1024
/** The timeout for each `tearDown` command. */
const TEARDOWN_TIMEOUT_MS = 1000
/** The maximum number of times that a step is repeated to leave nested levels of a mode. */
const MAX_NESTED_LEVELS = 16
/**
 * The silence after which a question for the password is answered if ssh has already logged in. Some devices
 * do ask again, but a startup file may also print such a label before its value.
 */
const SECOND_LOGIN_SILENCE_MS = 2000
/** The time that a new job gets before a hang-up. The prompt appears before `nohup` has begun to ignore it. */
const JOB_START_MS = 250

export interface SessionOptions {
  transport: Transport
  behaviour: Behaviour
  keyring: Keyring
  redactor: Redactor
  /** The inactivity timeout during the login, in ms. */
  connectTimeout: number
  /** The silence in ms after a prompt that ends a reply. */
  settle: number
  /** Returns whether the peer is known to be a shell, regardless of its prompt. */
  isShell?: (() => boolean) | undefined
  /** The transcript that the transport replays, if any. */
  recording?: Recording | null | undefined
  /** Whether the login is over when the transport has opened, as it usually is with ssh. */
  isLoggedIn?: boolean | undefined
  /** Called with each new state. */
  onState?: ((state: string) => void) | undefined
}

export interface Request extends Limits {
  answers?: readonly (readonly [question: RegExp, answer: string | Secret])[] | undefined
  /** Whether the command changes the prompt in a way that the driver does not expect. */
  newPrompt?: boolean | undefined
}

export interface Output {
  readonly text: string
  /** The exit status, if a shell has run the command. */
  readonly status: number | null
  /** `false` if a shell did not run the command because of an unclosed quote, bracket or block. */
  readonly isComplete: boolean
  readonly isRefused: boolean
  /**
   * Whether the command failed regardless of its output: a rule said so, or the device redisplayed the line.
   */
  readonly hasFailed?: boolean
  /** Whether the echo shows that the device dropped the non-ASCII characters. */
  readonly lacksCharacters?: boolean
  /** The questions that were answered. They are part of `text`. */
  readonly questions?: readonly string[]
  /** Whether a shell has run the command, but its status is unknown. */
  readonly lacksStatus?: boolean
  /** Whether a line's echo could not be told from the output of a job. */
  readonly isMixed?: boolean | undefined
}

/** The output of one line of a command. `ending` is the line break that has been removed from `text`. */
type LineOutput = Output & { readonly ending: string }

/** A device's current position in its command line. */
export interface Position {
  readonly mode: string
  readonly prompt: string
  readonly isShell: boolean
}

export interface StepLimits extends Limits {
  /** Called with each line that is sent to change the mode, its output, and the mode in which it was sent. */
  onStep?: ((line: string, output: Output, from: string) => void) | undefined
}

/** A mode change that the device refused, and its output. */
export interface RefusedStep {
  readonly step: Transition
  readonly output: Output
}

/** One login to a device. It learns the prompt, then runs commands and collects their output. */
export class Session {
  #options: SessionOptions
  readonly #terminal: Terminal
  readonly #dialogue: Dialogue
  readonly #conversation: Conversation
  readonly #shellResults: ShellResults
  /**
   * Aborts the transport while it is still opening. `transport.close()` alone ends only the processes and
   * connections that exist so far, and `open` would go on to start further ones.
   */
  #opening: AbortController | null = null
  #isReady = false

  constructor(options: SessionOptions) {
    this.#options = options
    this.#terminal = new Terminal(options.transport)
    const { behaviour, keyring, onState } = options
    this.#dialogue = new Dialogue({ terminal: this.#terminal, keyring, modes: behaviour.modes, onState })
    this.#conversation = new Conversation({ terminal: this.#terminal, dialogue: this.#dialogue, ...options })
    this.#shellResults = new ShellResults(this.#conversation, this.#terminal)
  }

  get state(): string {
    return this.#terminal.isOpen ? this.#dialogue.state : 'closed'
  }

  /** The current mode, or null before the login is complete and after the session has ended. */
  get mode(): string | null {
    return this.#isReady && this.#terminal.isOpen ? this.#conversation.mode : null
  }

  /**
   * The last mode and prompt, including any context line above it. They remain available after the session
   * has ended.
   */
  get position(): Position {
    const { mode, text, isShell } = this.#conversation.prompts
    return { mode, prompt: text, isShell }
  }

  /** How often text has been typed. If a failed step has not changed this number, it has sent nothing. */
  get typedCount(): number {
    return this.#terminal.typedCount
  }

  /** Whether the last prompt shows that a trial commit awaits confirmation. */
  get hasCountdown(): boolean {
    return this.#conversation.hasCountdown
  }

  /** The last 20 lines, without secrets. */
  get screen(): string {
    const last = this.#terminal.screen.last(64).join('\n')
    const all = this.#options.redactor.hideAll(last.slice(-SCREEN_LENGTH - REDACTION_MARGIN))
    // Drop the margin. It may begin with the tail of a secret that was cut, which the redactor cannot
    // recognise
    const isCut = last.length > SCREEN_LENGTH + REDACTION_MARGIN
    return (isCut ? all.slice(REDACTION_MARGIN) : all).split('\n').slice(-20).join('\n')
  }

  /**
   * Logs in, and learns the prompt.
   *
   * @param deviceRules the device's own rules, which take precedence over its driver's
   */
  async logIn(signal: AbortSignal | undefined, deviceRules: readonly Rule[]): Promise<void> {
    const { transport, keyring, connectTimeout, behaviour } = this.#options
    keyring.begin()
    this.#opening = new AbortController()
    const opening = this.#opening.signal
    await transport.open(this.#terminal, signal === undefined ? opening : anySignal(signal, opening))
    this.#opening = null
    this.#dialogue.enter('login')
    await this.#conversation.detectPrompt(
      [deviceRules, ...behaviour.rules.map((list) => list.map((rule) => this.#delayPassword(rule)))],
      {
        timeout: connectTimeout,
        signal,
      },
    )
  }

  #delayPassword(rule: Rule): Rule {
    const { isLoggedIn, connectTimeout } = this.#options
    if (!isLoggedIn || rule.when !== PASSWORD_QUESTION) return rule
    const dialogue = this.#dialogue
    return {
      ...rule,
      // After a question for the user, there is no doubt
      get wait() {
        return dialogue.isAnswered ? 0 : Math.min(SECOND_LOGIN_SILENCE_MS, connectTimeout / 2)
      },
    }
  }

  /** Returns whether a line can be sent. A replay accepts only the lines of its transcript. */
  accepts(line: string): boolean {
    return this.#options.recording?.has(line) ?? true
  }

  /** Switches to another driver's behaviour. */
  use(behaviour: Behaviour): void {
    this.#options = { ...this.#options, behaviour }
    this.#conversation.use(behaviour)
  }

  /**
   * Enters the driver's start mode and sends its `setUp` commands. Resolves to the step that the device
   * refused, or null.
   */
  async setUp(signal: AbortSignal | undefined, deviceRules: readonly Rule[]): Promise<RefusedStep | null> {
    const limits = { timeout: this.#options.connectTimeout, signal }
    await this.#runEntryRule(deviceRules, limits)
    const refused = await this.#enterStartMode(deviceRules, limits)
    if (refused !== null) return refused
    for (const line of this.#options.behaviour.setUp) await this.#exchange(line, deviceRules, limits)
    this.#isReady = true
    return null
  }

  /** Closes the session, after sending the driver's `tearDown` commands if the device is ready for them. */
  async close(): Promise<void> {
    const { behaviour, recording } = this.#options
    const { tearDown } = behaviour
    const { lastJobTime } = this.#conversation
    const delay = lastJobTime === null ? 0 : lastJobTime + JOB_START_MS - performance.now()
    if (delay > 0 && this.mode !== null && !recording) await setTimeout(delay)
    if (this.mode !== null && tearDown.length > 0) await this.#tearDown(tearDown).catch(() => {})
    await this.abandon()
  }

  /** Closes the session without sending anything, for when the device's state is unknown. */
  abandon(): Promise<void> {
    this.#isReady = false
    this.#opening?.abort()
    return this.#options.transport.close()
  }

  /** Runs a command of one or more lines, and stops at the first one that fails. */
  async run(command: string, deviceRules: readonly Rule[], request: Request): Promise<Output> {
    let [text, ending, isMixed] = ['', '', false]
    let output: LineOutput = { text, ending, status: null, isComplete: true, isRefused: false }
    const script = new Script(command, this.#conversation.prompts, this.#options.recording)
    const { lines } = script
    if (this.#conversation.prompts.isShell) checkAnswers(request.answers)
    const lastLong = lines.findLastIndex((line) => Buffer.byteLength(line) > SHORT_LINE_BYTES)
    for (let index = 0; index < lines.length; index = script.index) {
      // Check the line lengths before the first line, and again if an earlier line may have started another
      // program. The check may send a probe command, so skip it inside an open quote or block
      if (output.isComplete && index <= lastLong && (index === 0 || this.#conversation.longLines === null))
        await this.checkLength(lines.slice(index).join('\n'), deviceRules, request).catch(
          (error: unknown) => {
            throw error instanceof LineTooLong ? Object.assign(error, { linesSent: index }) : error
          },
        )
      const input = script.take(!output.isComplete)
      output = await this.#runLine(input, deviceRules, request)
      if (output.isMixed) isMixed = true
      if (output.text !== '' || output.ending !== '')
        [text, ending] = [text + ending + output.text, output.ending]
      if (output.isRefused || (output.status ?? 0) !== 0 || (input.mayEnd && !this.#terminal.isOpen)) break
    }
    if (!output.isComplete)
      await this.#conversation.interrupt([deviceRules, ...this.#options.behaviour.rules], request)
    return { ...output, text, isMixed }
  }

  /** @throws LineTooLong if a line of the command would be truncated */
  async checkLength(command: string, deviceRules: readonly Rule[], limits: Limits): Promise<void> {
    const { behaviour, recording } = this.#options
    // In a replay, lines are never truncated
    if (recording) return
    const hasModes = behaviour.modes.names.length > 0
    await checkLines(this.#conversation, command, {
      hasModes,
      rules: [deviceRules, ...behaviour.rules],
      limits,
    })
  }

  /**
   * Enters a mode by the shortest path. Resolves to the step that the device refused, or null.
   *
   * @throws ModeUnreachable if the driver has no path
   */
  async enter(mode: string, deviceRules: readonly Rule[], limits: StepLimits): Promise<RefusedStep | null> {
    const { modes } = this.#options.behaviour
    const path = modes.findPath(this.#conversation.mode, mode)
    if (path === null) throw new ModeUnreachable(modes.explainUnreachable(this.#conversation.mode, mode))
    for (const step of path) {
      const output = await this.#sendStep(step, deviceRules, limits)
      if (this.#conversation.mode !== step.to) return { step, output }
    }
    return null
  }

  /**
   * Sends the command of a step, which leads to another mode. If the prompt changes but the mode does not,
   * the command has only left a nested level, as `exit` does in a submode, so it is sent again.
   */
  async #sendStep(
    { first, send }: Transition,
    deviceRules: readonly Rule[],
    limits: StepLimits,
  ): Promise<Output> {
    const type = async (line: string) => {
      const from = this.#conversation.mode
      const output = await this.#runLine(line, deviceRules, limits)
      limits.onStep?.(line, output, from)
      return output
    }
    if (first !== undefined) await type(first)
    for (let level = 1; ; level++) {
      const before = this.position
      const output = await type(send)
      const { mode, prompt } = this.position
      const isSameModeOtherLevel =
        mode === before.mode && prompt.replace(/\d/g, '') !== before.prompt.replace(/\d/g, '')
      if (!isSameModeOtherLevel || output.isRefused || level === MAX_NESTED_LEVELS) return output
    }
  }

  /**
   * Enters the driver's start mode. Does nothing if that needs a secret that was not given; commands then run
   * in the mode where the login ended.
   */
  async #enterStartMode(deviceRules: readonly Rule[], limits: Limits): Promise<RefusedStep | null> {
    const { behaviour, keyring } = this.#options
    if (behaviour.start === null) return null
    const path = behaviour.modes.findPath(this.#conversation.mode, behaviour.start)
    const hasAllSecrets = path?.every(({ secret }) => secret === undefined || keyring.has(secret))
    return hasAllSecrets ? this.enter(behaviour.start, deviceRules, limits) : null
  }

  async #tearDown(commands: readonly string[]): Promise<void> {
    const limits = { timeout: TEARDOWN_TIMEOUT_MS }
    const { start } = this.#options.behaviour
    if (start !== null && this.mode !== start) await this.enter(start, [], limits)
    for (const line of commands) if (this.mode !== null) await this.#exchange(line, [], limits)
  }

  async #runLine(line: Input | string, deviceRules: readonly Rule[], request: Request): Promise<LineOutput> {
    const before = this.#conversation.mode
    const output = await this.#exchange(line, deviceRules, request)
    if (this.#terminal.isOpen && this.#conversation.mode !== before)
      await this.#runEntryRule(deviceRules, request)
    return output
  }

  /** Sends the command of a rule that fires on entering the current mode, if there is one. */
  async #runEntryRule(deviceRules: readonly Rule[], limits: Limits): Promise<void> {
    const { mode } = this.#conversation
    const rule = findRuleForEvent(mode, `entered ${mode}`, [deviceRules, ...this.#options.behaviour.rules])
    if (typeof rule?.send === 'string') await this.#exchange(rule.send, deviceRules, limits)
  }

  async #exchange(
    given: Input | string,
    deviceRules: readonly Rule[],
    request: Request,
  ): Promise<LineOutput> {
    const { behaviour, keyring, recording } = this.#options
    const { prompts } = this.#conversation
    const input =
      typeof given === 'string' ? new Script(given.replace(/\r?\n/g, '\r'), prompts).take() : given
    const { line } = input
    keyring.begin()
    const answers = (request.answers ?? []).map(([when, answer]): Rule => ({ when, send: () => answer }))
    const secret = behaviour.modes.findSecretName(line)
    const step: Rule[] = secret === null ? [] : [{ when: SECRET_QUESTION, send: { secret } }]
    // A transcript stops at a question only if it has the answer
    const inherited = input.asksForSu || recording ? behaviour.rules : withoutSu(behaviour.rules)
    const rules = [answers, deviceRules, step, ...inherited]
    const wasShell = prompts.isShell
    const answer = await (wasShell ? this.#shellResults : this.#conversation).exchange(input, rules, request)
    const {
      text,
      ending,
      status,
      hasFailed = false,
      questions = [],
      lacksCharacters = false,
      isStuck,
    } = answer
    const lacksStatus =
      status === null &&
      (this.#conversation.lacksStatus || (wasShell && input.mayEnd === true && !this.#terminal.isOpen))
    if (isStuck) await this.abandon()
    const isFailure = () =>
      isRefusal(withoutBannerWarning(line, text), behaviour.refusals) ||
      failsCheck(line, text, behaviour.checks)
    return {
      text,
      ending,
      lacksStatus,
      status: status === '+' ? null : status,
      isComplete: status !== '+',
      isRefused: hasFailed || (status === null && isFailure()),
      hasFailed,
      questions,
      lacksCharacters,
      isMixed: answer.isMixed,
    }
  }
}

const rulesWithoutSu = new WeakMap<Rules, Rules>()

function withoutSu(rules: Rules): Rules {
  const others = rulesWithoutSu.get(rules) ?? rules.map((list) => list.filter((rule) => rule !== SU_RULE))
  rulesWithoutSu.set(rules, others)
  return others
}
