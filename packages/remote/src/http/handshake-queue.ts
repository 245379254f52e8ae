// A CURVE handshake occupies libzmq's single I/O thread for milliseconds. If hundreds start together, they
// all exceed the probe timeout, and healthy instances appear to be down.

import type { NameRecord } from '../services/nameserver-api.ts'

export const MAX_CONCURRENT_HANDSHAKES = 25
/** The longest time that a request holds a slot, so that unresponsive instances cannot block the queue. */
export const MAX_SLOT_MS = 1000

/** Limits how many CURVE handshakes run at once, by queueing the first request to each instance. */
export class HandshakeQueue {
  readonly #waiting: (() => void)[] = []
  #running = 0

  /**
   * Calls `request` when a slot is free. An instance without a key does not use CURVE, so its request is not
   * queued.
   */
  async run<Result>({ key }: Pick<NameRecord, 'key'>, request: () => Promise<Result>): Promise<Result> {
    if (key === null) return request()
    if (this.#running < MAX_CONCURRENT_HANDSHAKES) this.#running++
    else await new Promise<void>((resolve) => this.#waiting.push(resolve))
    let hasSlot = true
    const release = (): void => {
      if (hasSlot) this.#releaseSlot()
      hasSlot = false
    }
    const timer = setTimeout(release, MAX_SLOT_MS).unref()
    try {
      return await request()
    } finally {
      clearTimeout(timer)
      release()
    }
  }

  #releaseSlot(): void {
    const next = this.#waiting.shift()
    if (next) next()
    else this.#running--
  }
}
