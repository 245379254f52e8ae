import type { ReceivedBeacon } from '../../zbeacon/index.ts'
import type { BeaconCore } from './core.ts'

type Done = IteratorReturnResult<undefined>
const END: Done = { value: undefined, done: true }

/**
 * Iterates over announcements until the beacon is closed. It can be iterated again, because leaving a loop
 * does not close the beacon.
 */
export class Announcements implements AsyncIterableIterator<ReceivedBeacon, undefined> {
  readonly #core: BeaconCore
  /** Keeps the beacon from being garbage-collected while the iterator is in use. */
  readonly owner: object

  constructor(core: BeaconCore, owner: object) {
    this.#core = core
    this.owner = owner
  }

  async next(): Promise<IteratorResult<ReceivedBeacon, undefined>> {
    const { inbox } = this.#core
    try {
      return this.#hasEnded ? END : { value: await inbox.receive(), done: false }
    } catch (error) {
      if (this.#hasEnded) return END
      throw error
    }
  }

  /**
   * Whether the beacon was closed normally. If it failed, the iteration throws the error instead of ending.
   */
  get #hasEnded(): boolean {
    return this.#core.closed && !this.#core.failure
  }

  async return(): Promise<Done> {
    return END
  }

  [Symbol.asyncIterator](): this {
    return this
  }
}
