// A CURVE handshake occupies libzmq's single I/O thread for milliseconds. If hundreds start together, they
// all exceed the probe timeout, and healthy instances appear to be down.

import type { NameRecord } from '../services/nameserver-api.ts'

export const MAX_CONCURRENT_HANDSHAKES = 25
/** After this time, an unresponsive instance releases its slot to the next one. */
export const MAX_SLOT_MS = 1000

/** Paces the first requests to instances with CURVE. */
export class HandshakeQueue {
  readonly #waiting: (() => void)[] = []
  #running = 0

  /** Calls `request` when a slot is free, or immediately if the instance has no key. */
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
