import { LineTooLong } from '../session/long-lines.ts'
import type { Rule } from '../session/machine.ts'
import { Observer } from '../session/observer.ts'
import type { RefusedStep, Session, StepLimits } from '../session/session.ts'
import { SessionEnded } from '../session/terminal.ts'
import {
  Cancelled,
  ConnectionLost,
  DeviceError,
  InvalidTemplate,
  ModeUnreachable,
  Timeout,
} from '../target/errors.ts'
import type { Destination, Route } from '../target/place.ts'
import { SessionStateTracker } from './continuity.ts'
import { detect } from './detect.ts'
import { DriverChoice, type Profile } from './driver-choice.ts'
import { Endpoint } from './endpoint.ts'
import type { Guard } from './guard.ts'
import { loginEndedError, silentProgramError } from './login-failures.ts'
import type { CallLimits, CommandOptions, DeviceOptions } from './options.ts'
import { DeviceRules } from './own-rules.ts'
import { type RawReply, ReplyFactory } from './replies.ts'
import type { Reply } from './reply.ts'
import { createSession } from './session-of.ts'
import { describeLostState, formatLoss, type SessionState } from './session-state.ts'
import { TrialTracker } from './trial.ts'
import { emitWarning, type Warning } from './warnings.ts'

/** Matches the prefixes that run an operational command from within the mode `config`. */
const OPERATIONAL_PREFIX = /^\s*(do|run)\s/
const NO_STATUS_MESSAGE =
  'The shell has not reported an exit status, so a failed command may count as ok. Check the text of replies whose status is null'
const MIXED_OUTPUT_MESSAGE =
  'A background job may have printed while a line was typed. If so, the reply may lack some output, or contain that line. Put a script with jobs in parentheses, or redirect their output'

/** The connection to a device. Its session is opened on demand. */
export class Connection {
  readonly name: string
  readonly rules: Map<string, Rule> = new DeviceRules()
  readonly trial: TrialTracker
  /**
   * The first unclear reply that was probably a refusal. It is cleared once it has prevented a commit or a
   * save.
   */
  likelyRefusal: Reply | null = null
  /**
   * The list that collects warnings during {@link collectWarnings}. If null, warnings are emitted at once.
   */
  warnings: Warning[] | null = null
  /** A check that throws if nothing may be sent to the device. See {@link guardDevice}. */
  guard: Guard = () => {}
  /** The last host that accepted the login. */
  reached: string | null = null
  readonly #target: Destination
  readonly #options: Required<DeviceOptions>
  readonly #driverChoice: DriverChoice
  readonly stateTracker: SessionStateTracker = new SessionStateTracker()
  readonly endpoint: Endpoint
  readonly observer: Observer
  readonly replyFactory: ReplyFactory
  #session: Session | null = null
  readonly #warnedCodes = new Set<Warning['code']>()

  constructor(route: Route, options: Required<DeviceOptions>) {
    const to = route.target
    this.#target = to
    this.#options = options
    this.#driverChoice = new DriverChoice(
      to.driver,
      typeof to.platform === 'string' ? to.platform : to.driver,
    )
    this.endpoint = new Endpoint(route, options)
    const { name, redactor } = this.endpoint
    this.name = name
    this.trial = new TrialTracker(name, (message) => this.warn('CZMQ_DEVICE_ROLLED_BACK', message))
    this.observer = new Observer(this.#formatTitle(), to.address.user, redactor)
    this.replyFactory = new ReplyFactory({
      name,
      hide: (text) => redactor.hideAll(text),
      profile: () => this.profile,
      circumstances: () => this.endpoint.describeState(this.#session, true),
    })
  }

  /** The mode that commands run in, or null if no session is open. */
  get mode(): string | null {
    return this.#session?.mode ?? null
  }

  /** The last prompt, including the line above it if that line identifies the mode. */
  get prompt(): string {
    return this.#session?.position.prompt ?? ''
  }

  /** Whether the last prompt shows that a trial commit awaits confirmation. */
  get hasCountdown(): boolean {
    return this.#session?.hasCountdown ?? false
  }

  warn(code: Warning['code'], message: string): void {
    if (this.warnings === null) emitWarning(this.name, { code, message })
    else this.warnings.push({ code, message })
  }

  warnOnce(code: Warning['code'], message: string): void {
    if (!this.#warnedCodes.has(code)) this.warn(code, message)
    this.#warnedCodes.add(code)
  }

  /** Returns whether a line can be sent. A replay accepts only the lines of its transcript. */
  accepts(line: string): boolean {
    return this.#session?.accepts(line) ?? true
  }

  /** The resolved driver. With `autodetect`, it is the profile of `common` until the first login. */
  get profile(): Profile {
    return this.#driverChoice.profile
  }

  /** Resolves to the final profile. Logs in only if the driver has to be detected. */
  async resolveProfile(signal?: AbortSignal): Promise<Profile> {
    if (!this.#driverChoice.isFinal) await this.open(signal)
    return this.profile
  }

  /** Opens a session without restoring the state of an earlier one. */
  openFresh(): Promise<Session> {
    if (this.mode === null) this.stateTracker.startAfresh()
    else this.stateTracker.dropExpected()
    return this.open()
  }

  /**
   * Resolves to a session in the state that the caller's last command left behind, logging in again if
   * necessary.
   *
   * @param command the command that is about to run. If the lost state came from this same command alone,
   *   running it restores the state, so the loss is not reported
   * @throws ConnectionLost once, if a session has ended in a state that cannot be restored
   */
  async open(signal?: AbortSignal, command = ''): Promise<Session> {
    const current = this.mode === null ? null : this.#session
    const { temporaries } = this.stateTracker
    if (current === null) temporaries.loseAll()
    const variable = temporaries.takeLost(command)
    if (variable !== null) throw this.#stateLostError(`the shell's variable ${variable}`)
    if (current !== null && !this.stateTracker.isCallerOutdated) return current
    if (signal?.aborted)
      throw new Cancelled('The signal was aborted', this.endpoint.describeState(current, false))
    if (current === null) this.trial.release()
    const lost = this.stateTracker.takeLostState(command, current === null ? 'ended' : 'open')
    if (lost !== null && 'what' in lost) throw this.#stateLostError(lost.what)
    const session = current ?? (await this.#logIn(signal))
    if (current === null) this.stateTracker.begin(session.position)
    if (lost !== null) await this.#restore(lost, signal ? { signal } : {})
    return session
  }

  /** Restores a state. After a cancel or another lost connection, the next call tries again. */
  async #restore(state: SessionState, limits: CallLimits): Promise<void> {
    let isDirectoryLost = false
    try {
      await this.stateTracker.restoreDuring(state, async () => {
        if (state.mode !== this.mode) await this.enter(state.mode, limits)
        for (const each of state.cdCommands) isDirectoryLost ||= !(await this.run(each, limits)).ok
        if (isDirectoryLost) throw this.#stateLostError("the shell's directory")
      })
    } catch (error) {
      // The session may have restored a part of the state
      await this.#session?.abandon()
      const isPassing = !isDirectoryLost && (error instanceof Cancelled || error instanceof ConnectionLost)
      if (!isPassing) this.stateTracker.forget()
      if (!(error instanceof DeviceError)) throw error
      if (!isPassing && !isDirectoryLost)
        error.message = `${error.message.replace(/\.$/, '')}. ${formatLoss(this.name, describeLostState(state))}`
      throw Object.assign(error, { delivered: false })
    }
  }

  #stateLostError(what: string): ConnectionLost {
    return new ConnectionLost(formatLoss(this.name, what), this.endpoint.describeState(null, false))
  }

  async #logIn(signal: AbortSignal | undefined): Promise<Session> {
    const parts = { behaviour: this.profile.behaviour, observer: this.observer, guard: () => this.guard() }
    const context = this.endpoint.createContext((hop) => {
      this.reached = hop
    })
    const { session, replay } = createSession(this.endpoint.route, context, parts)
    this.#session = session
    this.reached = null
    let isUsable = true
    try {
      await session.logIn(signal, this.#listRules())
      if (!this.#driverChoice.isFinal) {
        await this.#driverChoice.finalize(session, () => this.#detect(session, signal), replay?.driver)
        this.observer.title = this.#formatTitle()
        session.use(this.profile.behaviour)
        // The login replaced the shell's prompt, but this driver recognises its modes by the original prompt.
        // In that case, log in again
        isUsable = !(session.position.isShell && this.profile.needsOwnPrompt)
      }
      const refused = isUsable ? await session.setUp(signal, this.#listRules()) : null
      this.reached = this.#target.hop
      if (refused !== null) throw this.replyFactory.refusedStepError(refused)
    } catch (error) {
      const isSilent =
        error instanceof Timeout && session.screen === '' && this.#target.address.protocol === 'local'
      throw await this.#closeAfterFailure(
        session,
        isSilent ? silentProgramError(this.#target.address.host) : error,
        false,
      )
    }
    if (isUsable) return session
    await session.abandon()
    return this.#logIn(signal)
  }

  /** The default inactivity timeout of a command, in ms. */
  get timeout(): number {
    return this.#options.timeout
  }

  #formatTitle(): string {
    return `${this.#target.address.protocol}://${this.#target.hop}/${this.#driverChoice.name}`
  }

  /** Resolves to the name of the matching driver. */
  async detect(): Promise<string> {
    const session = await this.open()
    return this.#detect(session).catch(async (error: unknown) => {
      throw await this.#closeAfterFailure(session, error, 'unknown')
    })
  }

  #detect(session: Session, signal?: AbortSignal): Promise<string> {
    const { maxOutput, timeout } = this.#options
    const run = (command: string) => session.run(command, this.#listRules(), { maxOutput, timeout, signal })
    return detect(run, session.position)
  }

  /** Starts a transcript. If a session is already open, the transcript begins at its current prompt. */
  record(file: string): void {
    const line = this.mode === null ? null : (this.#session?.screen.split('\n').at(-1) ?? null)
    this.observer.record(file, line)
  }

  /** Closes the session, and gives up its state. */
  close(): Promise<void> {
    this.stateTracker.startAfresh()
    return this.disconnect()
  }

  /** Closes the session. Its state is restored or reported, as if the device had ended the session. */
  async disconnect(): Promise<void> {
    const session = this.#session
    this.#session = null
    this.trial.release()
    await session?.close()
  }

  async run(command: string, options: CommandOptions & CallLimits): Promise<Reply> {
    this.endpoint.checkEncoding(command)
    await this.open(options.signal, command)
    const isLine = this.mode === 'config' && !OPERATIONAL_PREFIX.test(command)
    const raw = await this.exchange(command, options)
    const reply = isLine ? this.replyFactory.forConfigCommand(raw) : this.replyFactory.forCommand(raw)
    const { accept, commit } = this.profile.configuration ?? {}
    if (reply.ok && this.trial.isHeld && [accept, commit].includes(command.trim())) this.trial.set(null)
    return reply
  }

  /** Runs a command and returns its raw output, for the caller to judge. */
  async exchange(command: string, options: CommandOptions & CallLimits): Promise<RawReply> {
    const session = await this.open(options.signal, command)
    const [start, { typedCount }] = [performance.now(), session]
    const { maxOutput = this.#options.maxOutput, timeout = this.#options.timeout } = options
    try {
      const output = await session.run(
        command,
        this.#listRules(),
        Object.assign({}, options, { maxOutput, timeout }),
      )
      this.stateTracker.recordCommand(
        session.mode === null ? null : session.position,
        command,
        output.status === 0,
      )
      if (output.lacksStatus) this.warnOnce('CZMQ_DEVICE_NO_STATUS', NO_STATUS_MESSAGE)
      if (output.isMixed) this.warnOnce('CZMQ_DEVICE_MIXED_OUTPUT', MIXED_OUTPUT_MESSAGE)
      if (this.mode !== 'config') this.trial.release()
      return { command, output, duration: performance.now() - start }
    } catch (error) {
      throw await this.#handleFailure(session, error, typedCount)
    }
  }

  /** @throws InvalidTemplate if any of the commands would be truncated in the current mode */
  async checkLengths(commands: readonly string[], limits: CallLimits): Promise<void> {
    const session = await this.open(limits.signal)
    const { typedCount } = session
    try {
      for (const each of commands)
        await session.checkLength(each, this.#listRules(), { timeout: this.timeout, ...limits })
    } catch (error) {
      throw await this.#handleFailure(session, error, typedCount)
    }
  }

  /** @param typedCount the session's count before the step that failed */
  async #handleFailure(session: Session, error: unknown, typedCount: number): Promise<unknown> {
    // Nothing was sent, so the session is still at its prompt
    if ((error instanceof Cancelled || error instanceof ModeUnreachable) && session.typedCount === typedCount)
      return Object.assign(error, this.endpoint.describeState(session, false))
    if (!(error instanceof LineTooLong)) return this.#closeAfterFailure(session, error, 'unknown')
    const isPartlySent = error.linesSent > 0
    const message = `${error.message}. ${isPartlySent ? 'Only the lines before it were' : 'Nothing was'} sent. Copy long text with upload()`
    return new InvalidTemplate(message, this.endpoint.describeState(session, isPartlySent && 'unknown'))
  }

  /** Enters a mode by the driver's shortest path. */
  async enter(mode: string, limits: CallLimits & Pick<StepLimits, 'onStep'>): Promise<void> {
    const session = await this.open(limits.signal)
    const { typedCount } = session
    let refused: RefusedStep | null
    try {
      refused = await session.enter(mode, this.#listRules(), { timeout: this.timeout, ...limits })
    } catch (error) {
      throw await this.#handleFailure(session, error, typedCount)
    }
    this.stateTracker.recordCommand(session.position)
    if (this.mode !== 'config') this.trial.release()
    if (refused !== null) throw this.replyFactory.refusedStepError(refused)
  }

  /**
   * Runs `work`. If the session is lost meanwhile, the next session restores the state from before `work`,
   * and ignores the modes that `work` entered.
   */
  preserveState<T>(work: () => Promise<T>): Promise<T> {
    return this.stateTracker.preserveDuring(work, () => this.mode === null)
  }

  #listRules(): readonly Rule[] {
    return [...this.rules.values()]
  }

  /**
   * Closes the session after a failure, because the device may still send anything. Returns the error to
   * throw.
   */
  async #closeAfterFailure(session: Session, cause: unknown, delivered: false | 'unknown'): Promise<unknown> {
    const about = this.endpoint.describeState(session, delivered)
    if (this.#session === session) this.#session = null
    this.trial.release()
    await session.abandon()
    const error = cause instanceof SessionEnded ? (cause.failure ?? loginEndedError(session.screen)) : cause
    if (!(error instanceof DeviceError)) return error
    if (this.stateTracker.takeVariables())
      error.message += ". The session is closed, and the shell's variables are lost"
    // Keep the error's own hop, because the failure may have occurred on a jump host
    return Object.assign(error, about, { hop: error.hop ?? about.hop })
  }
}
