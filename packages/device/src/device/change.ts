import type { Configuration } from '../config/configuration.ts'
import { newMark } from '../session/shell-prompt.ts'
import { InvalidDriver } from '../target/errors.ts'
import type { Connection } from './connection.ts'
import { inMode, returnTo } from './in-mode.ts'
import type { ConfigureOptions } from './options.ts'
import type { Reply } from './reply.ts'

/** The last line of a configuration as devices show it. It would leave a candidate before its commit. */
const END = /^\s*(end|return)\s*$/
/** The line above the prompt at the top level of a configuration. */
const TOP = /\[(edit|\/|\w+:\/)?\]\n/

/** One change of a device's configuration: its lines, its commit, and its save. */
export class Change {
  readonly replies: Reply[] = []
  readonly #connection: Connection
  readonly #configuration: Configuration
  readonly #options: ConfigureOptions
  /** The name of the candidate, on devices that name them. */
  #name = `czmq-${newMark()}`
  #hasCandidate = false

  constructor(connection: Connection, configuration: Configuration, options: ConfigureOptions) {
    this.#connection = connection
    this.#configuration = configuration
    this.#options = options
  }

  async apply(lines: readonly string[]): Promise<void> {
    const connection = this.#connection
    await connection.open(this.#options.signal)
    const before = connection.mode
    await connection.keepingState(async () => {
      try {
        const isConfirming = lines.length === 0 && this.#options.confirm === undefined
        await (isConfirming ? this.#confirm(before) : this.#edit(lines, before))
      } catch (error) {
        // The first failure counts
        await this.#leave(before).catch(() => {})
        throw error
      }
    })
  }

  async save(): Promise<void> {
    const { save, saveIn } = this.#configuration
    const connection = this.#connection
    if (save === undefined) return
    await inMode(connection, saveIn ?? connection.profile.behaviour.start, () => this.#own(save))
  }

  async #edit(lines: readonly string[], before: string | null): Promise<void> {
    await this.#enter()
    await this.#checkCandidate(before)
    try {
      for (const line of lines) await this.#line(line)
      if (this.#hasCandidate) await this.#commit(before)
    } catch (error) {
      await this.#discard().catch(() => {})
      throw error
    }
    await this.#leave(before)
  }

  /** Confirms the commit that waits for it. If none is known, an empty change is committed, which confirms one on most devices. */
  async #confirm(before: string | null): Promise<void> {
    const connection = this.#connection
    const { accept, session, unconfirmed, confirmsInMode } = this.#configuration
    const waiting = connection.unconfirmed
    // Another session may have committed, unless the commit ends with its session
    const other = () => (unconfirmed !== undefined || confirmsInMode ? this.#findUnconfirmed() : this.#name)
    const name = waiting?.name ?? (await other())
    if (accept === undefined || name === undefined) return this.#edit([], waiting?.before ?? before)
    this.#name = name
    await (session === undefined ? this.#enter() : this.#toStart())
    await this.#own(accept)
    connection.unconfirmed = null
    await this.#leave(waiting?.before ?? before)
  }

  async #findUnconfirmed(): Promise<string | undefined> {
    const { unconfirmed } = this.#configuration
    if (unconfirmed === undefined) return undefined
    await this.#toStart()
    return (await this.#connection.run(unconfirmed.command, {})).text.match(unconfirmed.name)?.[1]
  }

  async #toStart(): Promise<void> {
    const { start } = this.#connection.profile.behaviour
    if (start !== null) await this.#connection.enter(start)
  }

  /** Leads to the mode for lines. A device to whose mode `config` no step leads takes them in any mode. */
  async #enter(): Promise<void> {
    const connection = this.#connection
    const { session } = this.#configuration
    if (connection.mode === 'config' || !connection.profile.behaviour.modes.leadsTo('config')) return
    if (session !== undefined) {
      await this.#toStart()
      await connection.run(this.#filled(session), {})
    }
    await connection.enter('config')
  }

  /** A commit that waits to be confirmed may need the session to stay where it is. */
  async #leave(before: string | null): Promise<void> {
    const isHeld = this.#connection.unconfirmed !== null && this.#configuration.confirmsInMode === true
    if (!isHeld || this.#connection.mode !== 'config') await returnTo(this.#connection, before)
  }

  async #checkCandidate(before: string | null): Promise<void> {
    const connection = this.#connection
    const { commit, candidate, pending, changes = /\S/ } = this.#configuration
    const { confirm, onError } = this.#options
    this.#hasCandidate =
      commit !== undefined && (candidate === undefined || connection.prompt.search(candidate) >= 0)
    if (!this.#hasCandidate && (confirm !== undefined || onError === 'discard'))
      throw new InvalidDriver(
        `${connection.name} has no candidate configuration in this version or mode, so no line was sent. Leave out confirm and onError: 'discard'`,
      )
    // What is in the candidate of a caller who is in this mode already is the caller's own
    if (pending === undefined || before === 'config') return
    const reply = await connection.run(pending, {})
    if (reply.text.search(changes) < 0) return
    // Otherwise changes of others would be committed or dropped with ours
    const error = connection.replies.refusal(reply)
    error.message = `${connection.name} has uncommitted changes, so no line was sent. Commit or discard them first`
    throw error
  }

  async #line(line: string): Promise<void> {
    if (this.#hasCandidate && END.test(line)) return
    // The text may have an "end" or an "exit" too many
    if (this.#connection.mode !== 'other') await this.#enter()
    const said = await this.#connection.run(line, this.#options)
    const reply = this.#connection.replies.asLine(said)
    if (!reply.ok && this.#options.onError !== 'continue')
      throw this.#connection.replies.refusal(reply, this.replies)
    this.replies.push(reply)
  }

  async #commit(before: string | null): Promise<void> {
    const connection = this.#connection
    const { commit = '', confirm = '', commitIn } = this.#configuration
    const isFinal = this.#options.confirm === undefined
    await (commitIn === undefined ? this.#enter() : connection.enter(commitIn))
    await this.#own(isFinal ? commit : confirm)
    connection.unconfirmed = isFinal
      ? null
      : { name: this.#name, before: connection.unconfirmed?.before ?? before }
  }

  async #discard(): Promise<void> {
    const connection = this.#connection
    const { discard, top, commitIn, answers = [] } = this.#configuration
    if (discard === undefined || !this.#hasCandidate || connection.mode === null) return
    if (commitIn !== undefined) await connection.enter(commitIn)
    else if (connection.mode !== 'config' && connection.profile.behaviour.modes.leadsTo('config')) return
    if (top !== undefined && !TOP.test(connection.prompt)) await connection.run(top, {})
    await connection.run(discard, { answers })
  }

  /** Sends a command of the driver, which has to succeed. */
  async #own(command: string): Promise<void> {
    const answers = [...(this.#options.answers ?? []), ...(this.#configuration.answers ?? [])]
    const said = await this.#connection.run(this.#filled(command), { ...this.#options, answers })
    const reply = this.#connection.replies.asLine(said)
    if (!reply.ok) throw this.#connection.replies.refusal(reply, this.replies)
    this.replies.push(reply)
  }

  #filled(command: string): string {
    const minutes = this.#options.confirm ?? 0
    const time = [Math.floor(minutes / 60), minutes % 60, 0].map((each) => String(each).padStart(2, '0'))
    const values: Record<string, unknown> = { m: minutes, s: minutes * 60, t: time.join(':'), n: this.#name }
    return command.replace(/%([mstn])\b/g, (_, name: string) => String(values[name]))
  }
}
