// A daemon that shuts down refuses new calls, but still runs a CAST, which would thus overtake a refused call.
//
// So while a proxy's last call may still be refused, its one-way calls are sent as followers of that call. A follower
// is a batch that the daemon refuses only together with that call. Batches cost several times as much as CASTs, so
// the proxy returns to CASTs as soon as it knows that the call was accepted.

import type { Link } from '../session/link.ts'

/** The last call of a proxy that a daemon could refuse, not counting its followers. */
export class RefusableCall {
  #link: Link | undefined
  #id = 0
  #firstFollowerId: number | undefined

  /** Records a call that follows no other. */
  set(link: Link, id: number): void {
    this.#link = link
    this.#id = id
    this.#firstFollowerId = undefined
  }

  addFollower(id: number): void {
    this.#firstFollowerId ??= id
  }

  /** Returns the call's id, unless a reply to it or to a follower has shown that the daemon has accepted it. */
  findUndecided(link: Link): number | undefined {
    const { pendingCalls } = link
    const isUndecided =
      link === this.#link && pendingCalls.has(this.#id) && pendingCalls.has(this.#firstFollowerId ?? this.#id)
    return isUndecided ? this.#id : undefined
  }
}
