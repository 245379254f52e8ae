import { EventEmitter, on } from 'node:events'
import { setTimeout } from 'node:timers/promises'
import { CzmqError, Dealer, Request, Subscriber } from 'czmq'
import { type Content, decode, encode, type Message, type Signing } from './messages.ts'

type Channel = 'shell' | 'iopub' | 'stdin' | 'control' | 'hb'

/** The content of a kernel's connection file. */
export type Connection = Signing & Record<'transport' | 'ip', string> & Record<`${Channel}_port`, number>

/** A client of a Jupyter kernel. Its sockets reconnect if the kernel is restarted. */
export class Client {
  readonly #session = crypto.randomUUID()
  // Without `immediate`, a request for a dead kernel would run in the next one. `linger: 0` lets the process exit
  readonly #shell = new Dealer({ routingId: this.#session, linger: 0, immediate: true, sendTimeout: 3000 })
  // The kernel drops output for a subscriber whose queue is full
  readonly #iopub = new Subscriber({ linger: 0, receiveHighWaterMark: 0 })
  // `relaxed` allows a new ping after a lost one, and `correlate` discards late replies
  readonly #heartbeat = new Request({ linger: 0, relaxed: true, correlate: true })
  /** Emits each message under the id of its request. */
  readonly #messages = new EventEmitter().setMaxListeners(0)
  readonly #failure = new AbortController()
  readonly #signing: Signing

  constructor(connection: Connection) {
    const { transport, ip } = connection
    const start = transport === 'ipc' ? `ipc://${ip}-` : `tcp://${ip}:`
    this.#signing = connection
    this.#iopub.subscribe()
    this.#iopub.connect(start + connection.iopub_port)
    this.#shell.connect(start + connection.shell_port)
    this.#heartbeat.connect(start + connection.hb_port)
    for (const socket of [this.#shell, this.#iopub])
      this.#dispatch(socket).catch((error: unknown) => this.#failure.abort(error))
  }

  /** Waits until a new kernel replies and publishes. Before that, output would be lost. */
  async waitUntilReady(signal: AbortSignal): Promise<void> {
    for (;;) {
      await this.#shell.waitForPeers(1, { signal })
      const attempt = AbortSignal.any([signal, AbortSignal.timeout(1000)])
      try {
        await Array.fromAsync(this.request('kernel_info_request', {}, attempt))
        return
      } catch (error) {
        if (signal.aborted || !attempt.aborted) throw error
      }
    }
  }

  /** Yields the output and the reply of a request. They use two sockets, so either can be last. */
  async *request(type: string, content: Content, stop: AbortSignal): AsyncGenerator<Message> {
    const id = crypto.randomUUID()
    const header = { msg_id: id, msg_type: type, session: this.#session, username: '', version: '5.3' }
    const signal = AbortSignal.any([stop, this.#failure.signal])
    let isIdle = false
    let hasReply = false

    try {
      await using messages = on(this.#messages, id, { signal })
      await this.#shell.send(encode(this.#signing, { ...header, date: new Date() }, content), { signal })
      for await (const [message] of messages as AsyncIterable<[Message]>) {
        if (message.type === 'status') isIdle = message.content.execution_state === 'idle'
        else yield message
        hasReply ||= message.type.endsWith('_reply')
        if (isIdle && hasReply) return
      }
    } catch (error) {
      throw signal.aborted ? signal.reason : error
    }
  }

  /** Resolves once the kernel has missed `limit` pings in a row. A busy kernel still replies. */
  async waitForSilence(limit: number, signal: AbortSignal): Promise<void> {
    for (let missed = 0; missed < limit;) {
      try {
        await this.#heartbeat.send('ping', { timeout: 1000, signal })
        await this.#heartbeat.receive({ timeout: 1000, signal })
        missed = 0
        await setTimeout(1000, null, { signal })
      } catch (error) {
        if (!(error instanceof CzmqError && error.code === 'EAGAIN')) throw error
        missed++
      }
    }
  }

  close(): void {
    this.#failure.abort(new Error('the client is closed'))
    for (const socket of [this.#shell, this.#iopub, this.#heartbeat]) socket.close()
  }

  async #dispatch(socket: Dealer | Subscriber): Promise<void> {
    for await (const frames of socket) {
      const message = decode(this.#signing, frames)
      if (message.parentId) this.#messages.emit(message.parentId, message)
    }
  }
}
