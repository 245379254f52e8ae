// Starts and stops the engines on this machine, and routes messages to them.

import { type DeathBody, type IncomingMessage, KIND, type OutgoingMessage } from '../message/message.ts'
import { expandHome } from './command.ts'
import { EngineSlot } from './engine-slot.ts'
import type { EngineOptions } from './options.ts'

export class Host {
  readonly #receive: (message: IncomingMessage) => void
  readonly #slots = new Map<number, EngineSlot>()
  #lastNumber = 0

  /**
   * Creates a host without any engines.
   *
   * @param receive called with each message from an engine, including READY and DIED
   */
  constructor(receive: (message: IncomingMessage) => void) {
    this.#receive = receive
  }

  /**
   * Starts an engine and returns its number. The outcome arrives later as a message: READY on success, or
   * DIED with the `final` flag on failure.
   *
   * @param predecessor the number of an engine whose working directory and environment the new engine
   *   inherits
   */
  start(options: EngineOptions, predecessor = 0): number {
    const number = ++this.#lastNumber
    const settings = { options: expandHome(options), inherited: this.#slots.get(predecessor)?.inherited }
    this.#slots.set(number, new EngineSlot(number, settings, (message) => this.#handleMessage(message)))
    return number
  }

  /** Routes a message to the engine that it is addressed to. */
  send(message: OutgoingMessage): void {
    this.#slots.get(message.engine ?? 0)?.send(message)
  }

  /** Stops one engine. Resolves when its process has exited. */
  async stop(number: number): Promise<void> {
    await this.#slots.get(number)?.stop()
  }

  /** Stops all engines. */
  async close(): Promise<void> {
    await Promise.all([...this.#slots.values()].map((slot) => slot.stop()))
  }

  #handleMessage(message: IncomingMessage): void {
    if (message.kind === KIND.DIED) {
      const { final } = JSON.parse(String(message.frames[0])) as DeathBody
      if (final) this.#slots.delete(message.engine)
    }
    this.#receive(message)
  }
}
