import { monotonicTime } from '../../common/timers.ts'
import { warnOnce } from '../../common/warnings.ts'
import type { MessageStore } from './event-reader.ts'

/** The limit on the total size of incoming messages that a socket reads and stores while a send waits. */
const MAX_STORED_BYTES = 16 << 20
/** The lower limit that applies before `STORING_DELAY_MS` has passed, if the socket stores that early. */
const MAX_EARLY_BYTES = 256 << 10
/** How long sends wait before messages are stored. It is just below the delay of `Core.retryLater`. */
const STORING_DELAY_MS = 90
const WARNING_DELAY_MS = 30_000

const BLOCKED_SEND_WARNING =
  `A send has waited for ${WARNING_DELAY_MS / 1000} s while its socket holds ${MAX_STORED_BYTES >> 20} MiB of unread messages. ` +
  "If the peer has disconnected, the system's libzmq reports that only after its messages have been received. " +
  'Receive while you send, set sendTimeout, or use the native package of czmq.'

/**
 * A period in which an unpatched libzmq accepts no message of a socket. It reports a disconnected peer's queue
 * as full until that peer's last message has been read, so a long wait reads and stores the incoming messages.
 * A short wait does not, because storing lifts the high-water mark for live peers.
 *
 * The waits of consecutive sends add up. Otherwise a program that retries with a short timeout would never
 * learn that its peer has left.
 */
export class Stall {
  #waitedMs = 0
  /** How long sends have waited since the store became full. */
  #blockedMs = 0
  #isFull = false
  /** When the times were last updated; null while no send waits. */
  #updatedAt: number | null = null

  /**
   * Stores the incoming messages if sends have waited long enough. Call it regularly while a send waits.
   *
   * @param storesAtOnce - Whether a short wait stores a little, too.
   */
  releaseEndedPeers(store: MessageStore, storesAtOnce: boolean): void {
    this.#addElapsedTime()
    if (this.#waitedMs >= STORING_DELAY_MS) this.#isFull = store.storeBacklog(MAX_STORED_BYTES)
    else if (storesAtOnce) store.storeBacklog(MAX_EARLY_BYTES)
    if (this.#isFull && this.#blockedMs >= WARNING_DELAY_MS)
      warnOnce('CZMQ_BLOCKED_SEND', BLOCKED_SEND_WARNING, { isDeferred: true })
  }

  /** Stops counting the time, because the last waiting send has timed out or was aborted. */
  pause(): void {
    this.#addElapsedTime()
    this.#updatedAt = null
    this.#blockedMs = 0
  }

  #addElapsedTime(): void {
    const now = monotonicTime()
    const elapsed = now - (this.#updatedAt ?? now)
    this.#updatedAt = now
    this.#waitedMs += elapsed
    this.#blockedMs = this.#isFull ? this.#blockedMs + elapsed : 0
  }
}
