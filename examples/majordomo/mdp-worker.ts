import { setTimeout } from 'node:timers/promises'
import { CzmqError, Dealer, type MessageLike } from 'czmq'
import { DISCONNECT, encodeCommand, HEARTBEAT, LIVENESS, READY, REPLY, REQUEST, WORKER } from './protocol.ts'

/** The options of a {@link Worker}. */
export interface WorkerOptions {
  /** The broker's address. */
  address: string
  /** The name of the service to provide. */
  service: string
  /** The heartbeat interval in milliseconds, which must match the broker's. */
  heartbeat?: number
  /** Computes the reply to a request. */
  answer: (...body: Buffer[]) => Promise<MessageLike[]>
}

/** An MDP worker. Replies to requests, and reconnects if it loses the broker. */
export class Worker {
  readonly #options: WorkerOptions
  readonly #heartbeat: number

  constructor(options: WorkerOptions) {
    this.#options = options
    this.#heartbeat = options.heartbeat ?? 2500
  }

  /** Serves requests until `signal` is aborted. The current request is finished first. */
  async run(signal: AbortSignal): Promise<void> {
    try {
      for (;;) {
        await this.#serve(signal)
        await setTimeout(this.#heartbeat, null, { signal })
      }
    } catch (error) {
      if (!signal.aborted) throw error
    }
  }

  /** Serves one connection, until the broker times out or sends DISCONNECT. */
  async #serve(signal: AbortSignal): Promise<void> {
    using socket = new Dealer({ linger: 1000 })
    socket.connect(this.#options.address)
    await send(socket, READY, this.#options.service)
    const heartbeats = setInterval(() => void send(socket, HEARTBEAT).catch(() => undefined), this.#heartbeat)
    try {
      for (;;) {
        const message = await socket.receive({ timeout: LIVENESS * this.#heartbeat, signal })
        const [, protocol, command, ...rest] = message
        if (String(protocol) !== WORKER || command?.[0] === DISCONNECT) return
        if (command?.[0] === REQUEST) await this.#handleRequest(socket, rest)
      }
    } catch (error) {
      if (signal.aborted) await send(socket, DISCONNECT)
      if (!(error instanceof CzmqError && error.code === 'EAGAIN')) throw error
    } finally {
      clearInterval(heartbeats)
    }
  }

  async #handleRequest(socket: Dealer, [client, empty, ...body]: Buffer[]): Promise<void> {
    if (client === undefined || empty === undefined) return
    await send(socket, REPLY, client, empty, ...(await this.#options.answer(...body)))
  }
}

async function send(socket: Dealer, command: number, ...frames: MessageLike[]): Promise<void> {
  await socket.send(['', WORKER, encodeCommand(command), ...frames])
}
