// A CURVE handshake takes milliseconds of libzmq's one I/O thread. If hundreds begin together, all of them outlast the
// timeout of a probe, and healthy instances count as silent.

import type { NameRecord } from '../services/nameserver-api.ts'

/** The most handshakes at a time. */
export const MOST_HANDSHAKES = 25
/** Milliseconds after which a silent instance makes room for the next one. */
export const LONGEST_TURN = 1000

/** Paces the first requests to instances with CURVE. */
export class HandshakeQueue {
  readonly #waiting: (() => void)[] = []
  #running = 0

  /** Calls `request` when there is room; at once if the instance has no key. */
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
