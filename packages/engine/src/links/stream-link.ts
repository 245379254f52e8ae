// A link to engines on another machine, with one byte stream in each direction.

import type { EngineOptions } from '../host/options.ts'
import { type DeathBody, type IncomingMessage, KIND, type OutgoingMessage } from '../message/message.ts'
import { MessageReader } from '../message/reader.ts'
import { pack } from '../message/writer.ts'
import type { Link, Receiver } from './link.ts'

export class StreamLink implements Link {
  readonly #write: (pieces: Buffer[]) => void
  readonly #receive: Receiver
  readonly #onEnding: () => void
  readonly #reader = new MessageReader()
  /** The started engines, each with the callbacks that wait for its exit. */
  readonly #engines = new Map<number, (() => void)[]>()
  #lastEngineNumber = 0
  #pendingChunks: Buffer[] = []

  /**
   * Creates a link that talks to a host over a byte stream.
   *
   * @param write sends bytes to the host, in order
   * @param receive called with each message from the engines
   * @param onEnding called when the host starts shutting down and waits for its running tasks
   */
  constructor(write: (pieces: Buffer[]) => void, receive: Receiver, onEnding: () => void = () => {}) {
    this.#write = write
    this.#receive = receive
    this.#onEnding = onEnding
  }

  /** Handles a chunk of bytes from the host. */
  read(piece: Buffer): void {
    for (const message of this.#reader.read(piece)) this.#handleMessage(message)
  }

  /** Asks the host to start an engine. The outcome arrives as READY or DIED. */
  start(options: EngineOptions): number {
    const engine = ++this.#lastEngineNumber
    this.#engines.set(engine, [])
    this.send({ kind: KIND.START, task: 0, body: JSON.stringify(options), engine })
    return engine
  }

  /** Sends a message. Messages sent in the same tick are written together. */
  send(message: OutgoingMessage): void {
    if (this.#pendingChunks.length === 0) queueMicrotask(() => this.#write(this.#pendingChunks.splice(0)))
    this.#pendingChunks.push(...pack(message))
  }

  stop(engine: number): Promise<void> {
    const waiting = this.#engines.get(engine)
    if (waiting === undefined) return Promise.resolve()
    this.send({ kind: KIND.STOP, task: 0, body: 'null', engine })
    return new Promise((resolve) => waiting.push(resolve))
  }

  /**
   * Reports all engines as dead because the connection to the host is lost.
   *
   * @param problem the reason, for error messages
   */
  reportLoss(problem: string): void {
    const body: DeathBody = { signal: null, exitCode: null, output: '', begun: null, final: true, problem }
    const frames = [Buffer.from(JSON.stringify(body))]
    for (const engine of [...this.#engines.keys()])
      this.#handleMessage({ kind: KIND.DIED, task: 0, time: 0, engine, frames })
  }

  #handleMessage(message: IncomingMessage): void {
    if (message.kind === KIND.ENDING) {
      this.#onEnding()
      return
    }
    this.#receive(message)
    if (message.kind !== KIND.DIED) return
    const { final } = JSON.parse(String(message.frames[0])) as DeathBody
    if (!final) {
      // Acknowledge the death. Until SEEN arrives, the host discards this engine's messages, because they
      // were meant for the dead process
      this.send({ kind: KIND.SEEN, task: 0, body: 'null', engine: message.engine })
      return
    }
    for (const resolve of this.#engines.get(message.engine) ?? []) resolve()
    this.#engines.delete(message.engine)
  }
}
