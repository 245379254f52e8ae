import { BoundedMap } from '../../../shared/src/bounded-map.ts'
import type { Link } from '../session/link.ts'

const MAX_EXPIRED_SESSIONS = 10_000

/**
 * Remembers the most recently expired sessions of a daemon. A client that was frozen can send a call before it
 * notices the expiry. It may send that call again only if it learns that the call has not arrived.
 */
export class ExpiredSessions {
  /** The id of each session's last call, oldest session first. */
  readonly #latestCalls = new BoundedMap<unknown, number | undefined>(MAX_EXPIRED_SESSIONS)

  /** Records a session that is about to end. */
  add(id: string, { store, runningCalls }: Link): void {
    // Later calls may rely on a login or a lock, so the client must not make them in another session
    const hasState = store.values.size + store.resources.size > 0
    this.#latestCalls.set(id, hasState ? undefined : runningCalls.latestId)
  }

  has(id: unknown): boolean {
    return this.#latestCalls.has(id)
  }

  /** Returns the id of the last call that a session has received, if its client may send later calls again. */
  findLatestCall(id: unknown): number | undefined {
    return this.#latestCalls.get(id)
  }
}
