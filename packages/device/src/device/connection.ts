import type { Configuration } from '../config/configuration.ts'
import { behaviourOf, configurationOf, findDriver } from '../drivers/registry.ts'
import type { Behaviour } from '../session/behaviour.ts'
import { Keyring } from '../session/keyring.ts'
import type { Rule } from '../session/machine.ts'
import { observed } from '../session/observed.ts'
import { Observer } from '../session/observer.ts'
import { Redactor } from '../session/redact.ts'
import { type Output, type RefusedStep, Session } from '../session/session.ts'
import { Ended } from '../session/terminal.ts'
import {
  AuthenticationFailed,
  type Circumstances,
  DeviceError,
  ModeUnreachable,
  Timeout,
} from '../target/errors.ts'
import type { Destination, Route } from '../target/place.ts'
import { nameOf } from '../target/url.ts'
import { type Guard, guarded } from './guard.ts'
import { endOfLogin, silentProgram } from './login-failures.ts'
import type { CommandOptions, DeviceOptions } from './options.ts'
import { OwnRules } from './own-rules.ts'
import { CommandFailed, type Platform, Reply } from './reply.ts'
import { transportOf } from './transport-of.ts'

const INCOMPLETE = 'The command is not complete: a quote, a bracket or a block in it is not closed'

/** A device and its session, which is opened when it is needed. */
export class Connection {
  readonly name: string
  readonly rules: Map<string, Rule> = new OwnRules()
  /** How the device is configured, or null if its driver does not say it. */
  readonly configuration: Configuration | null
  /** See {@link guardDevice}. */
  guard: Guard = () => {}
  /** The last host that has let us in. */
  reached: string | null = null
  readonly #route: Route
  readonly #to: Destination
  readonly #options: Required<DeviceOptions>
  readonly #behaviour: Behaviour
  readonly #platform: Platform
  readonly #redactor = new Redactor()
  readonly #hide = (text: string): string => this.#redactor.hideAll(text)
  readonly observer: Observer
  readonly #keyring: Keyring
  #session: Session | null = null

  constructor(route: Route, options: Required<DeviceOptions>) {
    const to = route.target
    this.name = to.name ?? nameOf(to.address)
    this.#route = route
    this.#to = to
    this.#options = options
    const driver = findDriver(to.driver)
    this.#behaviour = behaviourOf(driver)
    this.configuration = configurationOf(driver)
    this.#platform = { platforms: [driver.name, ...(driver.aliases ?? [])], hostname: this.name }
    const { user, host, protocol } = to.address
    this.observer = new Observer(`${protocol}://${to.hop}/${driver.name}`, user, this.#redactor)
    this.#keyring = new Keyring(to.secrets, user === null ? host : `${user}@${host}`, this.#redactor)
  }

  /** The mode that commands run in, or null if no session is open. */
  get mode(): string | null {
    return this.#session?.mode ?? null
  }

  /** The mode in which commands run first, or null if it is the one that the login leads to. */
  get start(): string | null {
    return this.#behaviour.start
  }

  async open(signal: AbortSignal = new AbortController().signal): Promise<Session> {
    if (this.#session !== null && this.mode !== null) return this.#session
    const transport = transportOf(this.#route, {
      device: this.name,
      keyring: this.#keyring,
      redactor: this.#redactor,
      connectTimeout: this.#options.connectTimeout,
      settle: this.#options.settle,
      reached: (hop) => {
        this.reached = hop
      },
    })
    const notes = this.#to.address.protocol === 'telnet' ? ['telnet, not encrypted'] : []
    const session = new Session({
      transport: guarded(observed(transport, this.observer, notes), () => this.guard()),
      onState: (state) => this.observer.state(state),
      behaviour: this.#behaviour,
      keyring: this.#keyring,
      redactor: this.#redactor,
      connectTimeout: this.#options.connectTimeout,
      settle: this.#options.settle,
    })
    this.#session = session
    this.reached = null
    try {
      const refused = await session.open(signal, this.#rules())
      this.reached = this.#to.hop
      if (refused !== null) throw this.#refusedStep(refused)
      return session
    } catch (error) {
      const isSilent =
        error instanceof Timeout && session.screen === '' && this.#to.address.protocol === 'local'
      throw await this.#failed(session, isSilent ? silentProgram(this.#to.address.host) : error, false)
    }
  }

  /** A session that is open already is recorded from its prompt on. */
  record(file: string): void {
    const line = this.mode === null ? null : (this.#session?.screen.split('\n').at(-1) ?? null)
    this.observer.record(file, line)
  }

  async close(): Promise<void> {
    const session = this.#session
    this.#session = null
    await session?.close()
  }

  async run(command: string, options: CommandOptions): Promise<Reply> {
    const session = await this.open(options.signal)
    const start = performance.now()
    try {
      const request = { maxOutput: this.#options.maxOutput, timeout: this.#options.timeout, ...options }
      const output = await session.run(command, this.#rules(), request)
      return this.#replyOf(command, output, performance.now() - start)
    } catch (error) {
      throw await this.#failed(session, error, 'unknown')
    }
  }

  /** Leads to a mode by the driver's shortest path. */
  async enter(mode: string): Promise<void> {
    const session = await this.open()
    let refused: RefusedStep | null
    try {
      refused = await session.enter(mode, this.#rules(), { timeout: this.#options.timeout })
    } catch (error) {
      // Nothing was sent
      if (error instanceof ModeUnreachable) throw Object.assign(error, this.#about(session, false))
      throw await this.#failed(session, error, 'unknown')
    }
    if (refused !== null) throw this.#refusedStep(refused)
  }

  /**
   * The error for a reply that is not `ok`.
   *
   * @param replies those of the lines before it
   */
  refusal(reply: Reply, replies: readonly Reply[] = []): CommandFailed {
    const hidden = Reply.hidden(reply)
    const reason = reply.status === null ? '' : ` with exit status ${reply.status}`
    const last = hidden.text.trim().split('\n').at(-1)
    const message = `${JSON.stringify(hidden.command)} failed${reason}${last ? `: ${last}` : ''}`
    return new CommandFailed(message, {
      ...this.#about(this.#session, true),
      reply: hidden,
      replies: replies.map(Reply.hidden),
    })
  }

  /** The same reply, of a device that has refused the command. */
  refused(reply: Reply): Reply {
    return new Reply({ ...reply, ok: false }, this.#platform, this.#hide)
  }

  #refusedStep({ step, output }: RefusedStep): DeviceError {
    const error = this.refusal(this.#replyOf(step.send, { ...output, isRefused: true }, 0))
    if (step.secret === undefined) return error
    const { name, stack, message, reply, replies, ...about } = error
    return new AuthenticationFailed(message, about)
  }

  #rules(): readonly Rule[] {
    return [...this.rules.values()]
  }

  #replyOf(command: string, { text, status, isComplete, isRefused }: Output, duration: number): Reply {
    const ok = isComplete && !isRefused && (status ?? 0) === 0
    const about = { command, text: isComplete ? text : INCOMPLETE, status, duration, ok }
    return new Reply(about, this.#platform, this.#hide)
  }

  /** After a failure nobody knows what the device would still send, so the session is closed. */
  async #failed(session: Session, cause: unknown, delivered: false | 'unknown'): Promise<unknown> {
    const about = this.#about(session, delivered)
    if (this.#session === session) this.#session = null
    await session.abandon()
    const error = cause instanceof Ended ? (cause.failure ?? endOfLogin(session.screen)) : cause
    if (!(error instanceof DeviceError)) return error
    // It may have happened on the way
    return Object.assign(error, about, { hop: error.hop ?? about.hop })
  }

  #about(session: Session | null, delivered: boolean | 'unknown'): Required<Omit<Circumstances, 'cause'>> {
    const { state = 'closed', screen = '' } = session ?? {}
    return { device: this.name, hop: this.#to.hop, state, screen, delivered }
  }
}
