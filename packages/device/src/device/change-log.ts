import type { Connection } from './connection.ts'
import type { ConfigureOptions } from './options.ts'
import type { Said } from './replies.ts'
import type { Reply } from './reply.ts'

/** Sends the commands of one change, acts on the verdict about each reply, and keeps the replies. */
export class ChangeLog {
  readonly replies: Reply[] = []
  readonly #connection: Connection
  readonly #options: ConfigureOptions

  constructor(connection: Connection, options: ConfigureOptions) {
    this.#connection = connection
    this.#options = options
  }

  /** Sends a line of the caller. */
  async line(line: string): Promise<void> {
    const reply = this.#judge(await this.#connection.exchange(line, this.#options))
    if (this.#options.onError === 'continue' && this.#isRefusal(reply)) this.replies.push(reply)
    else this.#keep(reply)
  }

  /**
   * Sends a command of the driver, such as a commit, which has to succeed.
   *
   * @param remarks further replies that mean success for this command
   */
  async command(command: string, remarks: readonly RegExp[] = []): Promise<void> {
    const connection = this.#connection
    const answers = [...(this.#options.answers ?? []), ...(connection.profile.configuration?.answers ?? [])]
    this.#keep(this.#judge(await connection.exchange(command, { ...this.#options, answers }), remarks))
  }

  /** Leads to a mode. A device may apply a block only when it is left, so the replies to the steps out of the mode `config` count. */
  readonly enter = async (mode: string): Promise<void> => {
    const steps: Said[] = []
    await this.#connection.enter(mode, (command, output) => steps.push({ command, output, duration: 0 }))
    for (const reply of steps.map((each) => this.#judge(each))) if (!reply.ok) this.#keep(reply)
  }

  #judge(said: Said, remarks: readonly RegExp[] = []): Reply {
    return this.#connection.replies.ofChange(said, [...(this.#options.remarks ?? []), ...remarks])
  }

  #isRefusal({ ok, unclear }: Reply): boolean {
    return !ok && (!unclear || this.#options.onUnclear === 'stop')
  }

  #keep(reply: Reply): void {
    const connection = this.#connection
    if (this.#isRefusal(reply)) throw connection.replies.refusal(reply, this.replies)
    if (reply.unclear) connection.warn('CZMQ_DEVICE_UNCLEAR', connection.replies.warning(reply))
    this.replies.push(reply)
  }
}
