// A call that fails with `ConnectionLost` is not cancelled, because its method may be a job that must finish.
// So if the session is resumed, the service can still call the call's callbacks. This file reports that.
import { isDeepStrictEqual } from 'node:util'
import { warnOnce } from '../../common/warn-once.ts'
import { quoteReason } from '../../protocol/delivery-warning.ts'
import type { Header } from '../../protocol/messages.ts'

/** The number of failed calls whose ids are remembered for one callback. */
const MAX_CALL_IDS = 100

/** A call that was sent, and has failed because its connection was lost. */
export interface LostCall {
  readonly id: number
  readonly method: string
}

/** An incoming call of a callback. */
export interface CallbackCall {
  readonly header: Header
  readonly attachments: readonly Buffer[]
}

/** A function or object that was passed by a call which has failed with `ConnectionLost`. */
export class OrphanedCallback {
  /** How many of the peer's references to the callback are from failed calls. */
  #count = 0
  readonly #callIds: number[] = []
  #method = ''
  /** The callback's latest call in this event loop iteration. */
  #latest: unknown

  add({ id, method }: LostCall): void {
    this.#count++
    this.#method = method
    if (this.#callIds.push(id) > MAX_CALL_IDS) this.#callIds.shift()
  }

  /** Notes that the peer has released references. They are assumed to belong to the failed calls. */
  release(count: number): void {
    this.#count = Math.max(0, this.#count - count)
  }

  /**
   * Warns if the callback is called for a failed call. If other calls have passed it, too, the service may be
   * calling it for those. Then only a call by a failed call's method, or a doubled call, causes the warning.
   *
   * @param referenceCount - How many references to the callback the peer has.
   */
  check(call: CallbackCall, referenceCount: number): void {
    if (this.#count === 0) return
    const isOnlyOrphaned = this.#count >= referenceCount
    if (isOnlyOrphaned || this.#callIds.includes(call.header.within as number) || this.#isDoubled(call))
      warnOfOrphanedCallback(this.#method)
  }

  #isDoubled({ header: { method, args, within }, attachments }: CallbackCall): boolean {
    const previous = this.#latest
    const latest = [JSON.stringify([method, args, within]), attachments]
    if (previous === undefined) setImmediate(() => this.#forgetLatest())
    this.#latest = latest
    return isDeepStrictEqual(previous, latest)
  }

  #forgetLatest(): void {
    this.#latest = undefined
  }
}

function warnOfOrphanedCallback(method: string): void {
  const subject = method === '' ? 'A remote call' : `The remote call ${quoteReason(method)}`
  warnOnce(
    `${subject} has failed with ConnectionLost, but the service still calls its callback. A listener that was registered again may get each event twice. Send events as a stream, or make the context's patience as long as its linger`,
    {
      type: 'DeliveryWarning',
      code: 'CZMQ_REMOTE_ORPHANED_CALLBACK',
      detail: 'This is harmless if the method should run on, as a job does. Further cases are not reported.',
    },
  )
}
