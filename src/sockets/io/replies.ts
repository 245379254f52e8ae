import { setImmediate } from '../../common/timers.ts'
import type { Core } from './core.ts'
import type { PendingReceive } from './pending-receive.ts'
import type { Queue } from './queue.ts'
import { RequestTracker, replacedRequestError } from './replaced-requests.ts'

/** Gives each reply of a REQ socket to the `receive` of its own request, also after a request was replaced. */
export class Replies {
  readonly #core: Core
  readonly #pending: Queue<PendingReceive>
  readonly #requests = new RequestTracker()
  /** The sequence number of the request whose reply is held back; 0 if none is. */
  #heldRequest = 0

  constructor(core: Core, pending: Queue<PendingReceive>) {
    this.#core = core
    this.#pending = pending
  }

  get newestRequest(): number {
    return this.#requests.newest
  }

  /** Whether no call may take the reply yet. */
  get isHeld(): boolean {
    return this.#heldRequest > 0
  }

  release(): void {
    this.#heldRequest = 0
  }

  /** Records a request that was sent after the last reply had been read. */
  addRequest(): void {
    this.#requests.addRequest()
    this.#holdIfContested()
  }

  /** Records a request that was sent while a reply was awaited. */
  addReplacement(): void {
    this.#requests.addReplacement()
    this.#holdIfContested()
  }

  /**
   * Rejects the waiting receives whose requests were replaced. It runs on the next `receive`, not on
   * `send`. A program can therefore resend a request and still get the reply from its original `receive`.
   */
  failReplacedCalls(): void {
    const oldestValid = this.#requests.addCall()
    for (let next = this.#pending.peek(); next && next.request < oldestValid; next = this.#pending.peek()) {
      this.#pending.shift()
      next.fail(replacedRequestError())
      this.#core.scheduleServe()
    }
  }

  /**
   * If an older `receive` could take the reply to the newest request, delays reading that reply, so that the code that
   * sent the request has time to call `receive`. The delay lasts until the socket's budget is refilled, because the
   * promise from `send` may not resolve before then.
   */
  #holdIfContested(): void {
    const { expectsStaleReceive, hasReplaced, newest } = this.#requests
    const isContested = expectsStaleReceive || (hasReplaced && this.#pending.size > 0)
    if (!isContested) return

    const resume = (): void => {
      if (this.#heldRequest !== newest) return
      this.release()
      this.#core.onReady()
    }
    this.#heldRequest = newest
    void this.#core.waitForBudget().then(() => setImmediate(resume))
  }
}
