// A CURVE handshake occupies libzmq's single I/O thread for milliseconds. If hundreds start together, they
// all exceed the probe timeout, and healthy instances appear to be down.

import type { NameRecord } from '../services/nameserver-api.ts'

export const MOST_HANDSHAKES = 25
/** After this time, an unresponsive instance releases its slot to the next one. */
export const LONGEST_TURN = 1000

/** Paces the first requests to instances with CURVE. */
export class HandshakeQueue {
  readonly #waiting: (() => void)[] = []
  #running = 0

  /** Calls `request` when a slot is free, or immediately if the instance has no key. */
  async run<Result>({ key }: Pick<NameRecord, 'key'>, request: () => Promise<Result>): Promise<Result> {
    if (key === null) return request()
    if (this.#running < MOST_HANDSHAKES) this.#running++
    else await new Promise<void>((resolve) => this.#waiting.push(resolve))
    let hasTurn = true
    const endTurn = (): void => {
      if (hasTurn) this.#next()
      hasTurn = false
    }
    const timer = setTimeout(endTurn, LONGEST_TURN).unref()
    try {
      return await request()
    } finally {
      clearTimeout(timer)
      endTurn()
    }
  }

  #next(): void {
    const next = this.#waiting.shift()
    if (next) next()
    else this.#running--
  }
}
