// The engines of one machine: starts them, passes messages on, and ends them.

import { type DeathBody, type Incoming, KIND, type Outgoing } from '../message/message.ts'
import { withHome } from './command.ts'
import { EngineSlot } from './engine-slot.ts'
import type { EngineOptions } from './options.ts'

export class Host {
  readonly #receive: (message: Incoming) => void
  readonly #slots = new Map<number, EngineSlot>()
  #started = 0

  /** @param receive gets what engines say, with the number of the engine; also when one is ready, or has died */
  constructor(receive: (message: Incoming) => void) {
    this.#receive = receive
  }

  /**
   * Starts an engine. Whether that worked is told by a message: READY, or DIED with `final`.
   *
   * @returns its number
   */
  start(options: EngineOptions): number {
    const number = ++this.#started
    this.#slots.set(number, new EngineSlot(number, withHome(options), (message) => this.#heard(message)))
    return number
  }

  /** Passes a message to the engine that it names, or does what it asks of the host. */
  send(message: Outgoing): void {
    this.#slots.get(message.engine ?? 0)?.send(message)
  }

  /** Ends one engine. Resolves when its process is gone. */
  async stop(number: number): Promise<void> {
    await this.#slots.get(number)?.stop()
  }

  /** Ends all engines. */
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
