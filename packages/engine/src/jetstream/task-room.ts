// Keeps a submitter within the task stream's `max_bytes` on older servers. Such a server underestimates a new
// message's size, accepts the message, and then removes the oldest message to make room (nats-server issue
// 4771).

import type { StreamInfo } from '@nats-io/jetstream'
import { isOlder } from './server-version.ts'

/** The first version of nats-server without this bug, according to its release notes (pull request 4772). */
export const FIXED_VERSION = '2.10.5'
/** How long the stream's measured size is trusted. The time is short because other programs write too. */
const MAX_AGE_MS = 100

export function dropsOldMessages(version: string | undefined): boolean {
  return isOlder(version, FIXED_VERSION)
}

export class TaskRoom {
  readonly #getInfo: () => Promise<StreamInfo>
  /** The total size of all writes so far, including those still in progress. */
  #begunBytes = 0
  #endedBytes = 0
  /** The value of `#begunBytes` at which the stream is full, according to the last measurement. */
  #allowedBytes = 0
  #measuredAt = Number.NEGATIVE_INFINITY
  #measuring: Promise<void> | null = null

  constructor(getInfo: () => Promise<StreamInfo>) {
    this.#getInfo = getInfo
  }

  /** Calls `write` if a message of this size fits. Otherwise resolves to null. */
  async use<T>(bytes: number, write: () => Promise<T>): Promise<T | null> {
    const fits = () => this.#begunBytes + bytes <= this.#allowedBytes
    if (!fits() || performance.now() - this.#measuredAt > MAX_AGE_MS) {
      this.#measuring ??= this.#measure().finally(() => {
        this.#measuring = null
      })
      await this.#measuring
    }
    if (!fits()) return null
    this.#begunBytes += bytes
    return write().finally(() => {
      this.#endedBytes += bytes
    })
  }

  async #measure(): Promise<void> {
    // Read the counter before the request, because the reported size may omit writes that end later
    const endedBytes = this.#endedBytes
    const { config, state } = await this.#getInfo()
    this.#allowedBytes =
      config.max_bytes > 0 ? endedBytes + config.max_bytes - state.bytes : Number.POSITIVE_INFINITY
    this.#measuredAt = performance.now()
  }
}
