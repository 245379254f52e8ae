import { createHash } from 'node:crypto'
import { BoundedMap } from '../../../packages/shared/src/bounded-map.ts'
import { monotonicTime } from '../../common/timers.ts'
import type { ZapRequest } from '../../zap/request.ts'

/** How many times in a row the handlers may fail for a client before calls for that client are paused. */
const FAILURES_WITHOUT_PAUSE = 2
const FIRST_PAUSE_MS = 200
const MAX_PAUSE_MS = 5000
/** The maximum number of clients that are tracked. The one that failed longest ago is forgotten first. */
const MAX_CLIENTS = 10_000

/** A client for which the handlers keep failing. */
interface Failures {
  readonly count: number
  readonly error: unknown
  readonly pauseEnd: number
}

/**
 * Backs off if a handler keeps failing for the same client: the pause between calls doubles with each
 * failure. This is needed because a temporarily refused client retries ten times a second, and each
 * handler call may query a database.
 */
export class HandlerBackoff {
  readonly #clients = new BoundedMap<string, Failures>(MAX_CLIENTS)

  /**
   * If handler calls for this client are paused, returns the failure that caused the pause; otherwise null.
   */
  findPause(request: ZapRequest): { readonly error: unknown } | null {
    const failures = this.#clients.size > 0 ? this.#clients.get(identifyClient(request)) : undefined
    return failures && monotonicTime() < failures.pauseEnd ? failures : null
  }

  noteFailure(request: ZapRequest, error: unknown): void {
    const client = identifyClient(request)
    const count = (this.#clients.get(client)?.count ?? 0) + 1
    const doublings = count - FAILURES_WITHOUT_PAUSE - 1
    const pause = doublings < 0 ? 0 : Math.min(FIRST_PAUSE_MS * 2 ** doublings, MAX_PAUSE_MS)
    this.#clients.set(client, { count, error, pauseEnd: monotonicTime() + pause })
  }

  noteDecision(request: ZapRequest): void {
    if (this.#clients.size > 0) this.#clients.delete(identifyClient(request))
  }

  clear(): void {
    this.#clients.clear()
  }
}

/**
 * Returns a key for a client's domain, address and credentials. It is a hash, so that no password is
 * stored.
 */
function identifyClient({ domain, address, credentials }: ZapRequest): string {
  return createHash('sha256')
    .update(JSON.stringify([domain, address, credentials]))
    .digest('base64')
}
