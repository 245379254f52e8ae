import { constants } from 'node:os'
import { CzmqError } from '../../common/errors.ts'

/**
 * Matches the receives of a relaxed REQ socket with its requests. A request is "replaced" if another request
 * is sent before its reply has been read. A replaced request gets no reply. Without this tracking, its
 * `receive` would take the reply to a newer request, and every later `receive` would be one reply behind.
 */
export class RequestTracker {
  /** The sequence number of the newest request. */
  newest = 0
  /** Whether any request was ever replaced. */
  hasReplaced = false
  /** Whether `receive` was called for the newest request. */
  #hasReceive = false
  /** The number of replaced requests for which `receive` has not been called yet. */
  #missingReceives = 0

  /** Whether a `receive` for a replaced request is still expected. */
  get expectsStaleReceive(): boolean {
    return this.#missingReceives > 0
  }

  /** Records a request that was sent after the last reply had been read. */
  addRequest(): void {
    this.newest++
    this.#hasReceive = false
    this.#missingReceives = 0
  }

  /** Records a request that was sent while a reply was awaited. */
  addReplacement(): void {
    this.newest++
    this.hasReplaced = true
    if (!this.#hasReceive) this.#missingReceives++
    this.#hasReceive = false
  }

  /**
   * Records a call to `receive` that is made while a reply is outstanding. Concurrent senders are assumed to
   * call `receive` in the order in which they sent their requests.
   *
   * @returns a sequence number. The caller must reject each waiting receive whose request has a lower number
   */
  addCall(): number {
    const replacesCall = this.#hasReceive && this.expectsStaleReceive
    this.#hasReceive = true
    if (!replacesCall) return this.hasReplaced ? this.newest : 0
    this.#missingReceives--
    return this.newest + 1
  }
}

/** Returns the error for a `receive` whose request was replaced by a newer request. */
export function replacedRequestError(): CzmqError {
  const message = 'ECANCELED: a newer request has replaced the one that this call waited for'
  return new CzmqError('ECANCELED', message, { errno: constants.errno.ECANCELED })
}
