import { quote } from '../common/text.ts'
import { Echo } from '../session/echo.ts'
import { endsLikePrompt } from '../session/prompt.ts'
import { lines } from '../session/screen.ts'
import { Session, type SessionOptions } from '../session/session.ts'
import { isMarked } from '../session/shell-prompt.ts'
import { Ended, type Finding, type Limits, Terminal } from '../session/terminal.ts'
import type { Listener, Transport } from '../session/transport.ts'
import { type Circumstances, ConnectionLost, DeviceError } from '../target/errors.ts'
import type { Address } from '../target/url.ts'
import type { SshAnswer } from './ssh-questions.ts'
import { commandFor } from './typed-command.ts'
import { typedFailureOf } from './typed-failures.ts'

export interface TypedHopOptions {
  /** The session at the hop, in whose shell the next host is called. */
  session: SessionOptions
  /** `user@host:port` of the hop. */
  hop: string
  /** The next host. */
  address: Address
  /** Only known keys of the next host are accepted. */
  isStrict: boolean
  /** Answers what the hop's ssh asks. */
  answer: SshAnswer
  about: Circumstances
  /** Called when the hop has let us in. */
  reached(): void
}

/** A question of ssh, before the next host has a terminal. */
const SSH_QUESTION = /\(yes\/no|^\S+@\S+'s password: ?$|^\(\S+@\S+\) |^Enter (passphrase|PIN) for/
/** What clients show while they connect. */
const PROGRESS = /\.\.\.? ?$/
/** How long nothing may follow a question or prompt, another line, and the prompt of the hop, in ms. */
const [SETTLE, UNLIKELY, RETURNED] = [5, 100, 50] as const
/** How much of the end is looked at. */
const SIGHT = 4096

/** A host that is reached by `ssh` or `telnet`, typed in the shell of another one. That host can read everything. */
export class TypedHop implements Transport {
  readonly #options: TypedHopOptions
  readonly #relay: Relay

  constructor(options: TypedHopOptions) {
    this.#options = options
    this.#relay = new Relay(options.session.transport)
  }

  async open(listener: Listener, signal: AbortSignal): Promise<void> {
    const { session, hop, reached, about, address, isStrict } = this.#options
    try {
      const opened = new Session({ ...session, transport: this.#relay })
      await opened.logIn(signal, [])
      await opened.setUp(signal, [])
    } catch (error) {
      throw onTheWay(error, { ...about, hop })
    }
    reached()
    const prompt = this.#relay.line
    const isShell = isMarked(prompt)
    const back = new RegExp(`^${quote(prompt).replace(/\d+/g, '\\d+')}$`)
    const command = commandFor(address, { isShell, isStrict })
    const rest = await this.#call(command, back, { timeout: session.connectTimeout, signal })
    // A shell has ended with its client; other devices show their prompt again
    this.#relay.listener = isShell ? listener : new Returning(listener, back, this.#relay)
    this.#relay.listener.data(Buffer.from(rest))
  }

  /** Resolves to what the next host has shown, when it waits for something. */
  async #call(command: string, back: RegExp, limits: Limits): Promise<string> {
    const { address, about, hop } = this.#options
    const terminal = new Terminal(this.#relay)
    this.#relay.listener = terminal
    const echo = new Echo(command)
    const failure = () => typedFailureOf(textBehind(terminal, echo), hop, about)
    terminal.screen.clear(echo.watch)
    terminal.type(`${command}\r`)
    let answered = 0
    try {
      for (;;) {
        const line = await terminal.until(() => waitingLine(terminal, echo), limits)
        if (back.test(line)) throw failure()
        if (address.protocol !== 'ssh' || !SSH_QUESTION.test(line)) return textBehind(terminal, echo)
        const text = textBehind(terminal, echo)
        const answer = await this.#answerTo(line, text.slice(answered))
        answered = text.length
        terminal.screen.pass()
        terminal.type(`${answer}\r`)
      }
    } catch (error) {
      throw error instanceof Ended ? failure() : onTheWay(error, about)
    }
  }

  /** @param text what has been received since the last answer: the key of the host is in lines before the question */
  async #answerTo(line: string, text: string): Promise<string> {
    const { address, answer } = this.#options
    const [, user, host] = /([^\s('"]+)@([^\s)'"]+)/.exec(line) ?? []
    const isOwn = host === undefined || (host === address.host && user === (address.user ?? user))
    const isAboutKey = /\(yes\/no/.test(line)
    return answer(isAboutKey ? text : line, isOwn || isAboutKey)
  }

  write(text: string | Uint8Array): void {
    this.#relay.write(text)
  }

  close(): Promise<void> {
    return this.#relay.close()
  }

  keepAlive(isNeeded: boolean): void {
    this.#relay.keepAlive(isNeeded)
  }
}

/** The last line, if somebody waits there for something to be typed. */
function waitingLine({ screen }: Terminal, echo: Echo): Finding<string> | null {
  if (echo.start === null && screen.count === 0) return null
  const line = screen.waiting
  if (line.trim() === '' || PROGRESS.test(line)) return null
  return { value: line, quiet: endsLikePrompt(line) || SSH_QUESTION.test(line) ? SETTLE : UNLIKELY }
}

function textBehind({ screen }: Terminal, echo: Echo): string {
  return screen.lines.slice(echo.start ?? 0).join('\r\n')
}

/** The error for something that has failed at a host on the way. */
function onTheWay(error: unknown, about: Circumstances): unknown {
  const { hop = null } = about
  const failure =
    error instanceof Ended
      ? (error.failure ?? new ConnectionLost(`${hop} ended the session during the login`))
      : error
  return failure instanceof DeviceError ? Object.assign(failure, { hop: failure.hop ?? hop }) : failure
}

/** A transport whose listener changes. */
class Relay implements Transport {
  readonly #transport: Transport
  #tail = ''
  listener: Listener = { data: () => {}, end: () => {} }

  constructor(transport: Transport) {
    this.#transport = transport
  }

  /** The last line. */
  get line(): string {
    return lines(this.#tail).at(-1) ?? ''
  }

  open(listener: Listener, signal: AbortSignal): Promise<void> {
    this.listener = listener
    const data = (bytes: Uint8Array) => {
      this.#tail = (this.#tail + Buffer.from(bytes).toString()).slice(-SIGHT)
      this.listener.data(bytes)
    }
    return this.#transport.open({ data, end: (failure) => this.listener.end(failure) }, signal)
  }

  write(text: string | Uint8Array): void {
    this.#transport.write(text)
  }

  close(): Promise<void> {
    return this.#transport.close()
  }

  keepAlive(isNeeded: boolean): void {
    this.#transport.keepAlive(isNeeded)
  }
}

/**
 * Ends a session when the hop shows its prompt again. That is kept back until it is known, or it would be taken for the prompt of the next
 * host, and commands would be typed at the hop.
 */
class Returning implements Listener {
  readonly #listener: Listener
  readonly #prompt: RegExp
  readonly #relay: Relay
  #held: Uint8Array[] = []
  #quiet: NodeJS.Timeout | undefined
  #isOver = false

  constructor(listener: Listener, prompt: RegExp, relay: Relay) {
    this.#listener = listener
    this.#prompt = prompt
    this.#relay = relay
  }

  data(bytes: Uint8Array): void {
    clearTimeout(this.#quiet)
    if (this.#isOver) return
    this.#held.push(bytes)
    if (this.#prompt.test(this.#relay.line))
      this.#quiet = setTimeout(() => {
        this.end(null)
        void this.#relay.close()
      }, RETURNED)
    else this.#pass()
  }

  #pass(): void {
    const all = this.#held
    this.#held = []
    for (const bytes of all) this.#listener.data(bytes)
  }

  end(failure: DeviceError | null): void {
    clearTimeout(this.#quiet)
    if (this.#isOver) return
    this.#isOver = true
    this.#pass()
    this.#listener.end(failure)
  }
}
