// Starts and stops the engines on this machine, and routes messages to them.

import { type DeathBody, type Incoming, KIND, type Outgoing } from '../message/message.ts'
import { withHome } from './command.ts'
import { EngineSlot } from './engine-slot.ts'
import type { EngineOptions } from './options.ts'

export class Host {
  readonly #receive: (message: Incoming) => void
  readonly #slots = new Map<number, EngineSlot>()
  #started = 0

  /** @param receive called with each message from an engine, including READY and DIED */
  constructor(receive: (message: Incoming) => void) {
    this.#receive = receive
  }

  /**
   * Starts an engine and returns its number. The outcome arrives as a message: READY, or DIED with `final`.
   */
  start(options: EngineOptions): number {
    const number = ++this.#started
    this.#slots.set(number, new EngineSlot(number, withHome(options), (message) => this.#heard(message)))
    return number
  }

  /** Routes a message to the engine that it is addressed to. */
  send(message: Outgoing): void {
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

  #heard(message: Incoming): void {
    if (message.kind === KIND.DIED) {
      const { final } = JSON.parse(String(message.frames[0])) as DeathBody
      if (final) this.#slots.delete(message.engine)
    }
    this.#receive(message)
  }
}
