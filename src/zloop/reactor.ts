import { types } from 'node:util'
import { CzmqError, invalidType } from '../common/errors.ts'
import { monotonicTime } from '../common/timers.ts'
import { failure } from '../guards/failure.ts'
import { C } from '../raw/index.ts'
import { waitInterruptibly } from '../raw/io/interruptible.ts'
import { poll } from '../raw/io/poll.ts'
import { isCtrlCPending } from '../raw/io/signals.ts'
import { isHopeless, type Source, Sources } from './sources.ts'
import { type ScheduledCall, TimerHeap } from './timer-heap.ts'

/** The result of a run: -1 if a handler stopped it, or 0 if it was interrupted or had nothing left to do. */
export type Outcome = -1 | 0

/** The longest single wait. A much longer one would overflow when C converts it to microseconds. */
const LONGEST_WAIT = 3_600_000

/**
 * The JavaScript implementation of a loop. `zloop_start` is not used, because C would call the handlers. A
 * worker could not be terminated during that call, and each timer would permanently use one of the few
 * callback trampolines.
 */
export class Reactor {
  readonly schedule: TimerHeap = new TimerHeap()
  readonly sources: Sources = new Sources()
  ticketDelay = 0
  maxTimers = 0
  nonstop = false
  verbose = false
  #lastId = 0
  #running = false
  #ended = false

  nextId(): number {
    this.#lastId += 1
    return this.#lastId
  }

  log(what: string): void {
    if (this.verbose) C.zsys_debug('%s', `zloop: ${what}`)
  }

  /** Removes all timers and sources when the loop is destroyed, which may happen inside a handler. */
  end(): void {
    this.#ended = true
    this.schedule.clear()
    this.sources.end(() => true)
  }

  run(): Outcome {
    if (this.#running) throw new CzmqError('ERR_CZMQ_BUSY', 'This zloop is already running')
    this.#running = true
    try {
      this.#restart()
      let outcome: Outcome | null = null
      while (outcome === null) outcome = this.#turn()
      return outcome
    } finally {
      this.#running = false
    }
  }

  /** Restarts the timers. Tickets are left alone, because their delay counts from their creation. */
  #restart(): void {
    const now = monotonicTime()
    for (const each of this.schedule.all) if (!each.isTicket) this.schedule.put(each, now + each.delay)
  }

  get #interrupted(): boolean {
    return !this.nonstop && C.zsys_interrupted !== 0
  }

  /** Polls once, and calls the handlers that are due. Returns null if the loop should continue. */
  #turn(): Outcome | null {
    if (this.#interrupted || (this.sources.empty && this.schedule.size === 0)) return 0
    const sources = this.sources.all
    if (this.#wait(sources) === -1) return stopped()
    if (this.#interrupted || isCtrlCPending()) return 0
    return this.#callTimers() ?? this.#callSources(sources)
  }

  #wait(sources: readonly Source[]): number {
    const left = Math.ceil(
      Math.max(0, (this.schedule.first?.when ?? Number.POSITIVE_INFINITY) - monotonicTime()),
    )
    const items = sources.map((each) => each.item)
    const isOver = (count: number) => count === 0 && !this.#interrupted
    return waitInterruptibly(Math.min(left, LONGEST_WAIT), (slice) => poll(items, slice), isOver)
  }

  /**
   * Calls the expired timers. Timers scheduled meanwhile wait for the next iteration, so that sockets are not
   * starved.
   */
  #callTimers(): Outcome | null {
    const now = monotonicTime()
    const { order } = this.schedule
    for (let each = this.schedule.first; each; each = this.schedule.first) {
      if (each.when > now || each.order >= order) return null
      const { scheduled, when } = each
      this.log(`call ${scheduled.isTicket ? 'ticket' : 'timer'} handler id=${scheduled.id}`)
      this.#advance(scheduled, when, now)
      const outcome = this.#outcome(scheduled.call())
      if (outcome !== null) return outcome
    }
    return null
  }

  /**
   * Reschedules or removes a timer. This must precede its handler, which may cancel or reset it. A timer with
   * no delay is rescheduled for `now`, so that it does not always come first.
   */
  #advance(each: ScheduledCall, when: number, now: number): void {
    if (each.left === 1) this.schedule.remove(each)
    else this.schedule.put(each, each.delay === 0 ? now : when + each.delay)
    if (each.left > 0) each.left -= 1
  }

  #callSources(sources: readonly Source[]): Outcome | null {
    for (const each of sources) {
      const { revents } = each.item
      if (revents === 0 || each.ended) continue
      if (isHopeless(each, revents)) {
        this.sources.end((other) => other === each)
        this.log("can't poll: removed after errors")
        continue
      }
      this.log(`call ${each.isReader ? 'reader' : 'poller'} handler`)
      const outcome = this.#outcome(each.call(revents))
      if (outcome !== null) return outcome
    }
    return null
  }

  #outcome(result: unknown): Outcome | null {
    if (types.isPromise(result)) throw invalidType('handler', 'a function that is not async', result)
    return result === -1 || result === false || this.#ended ? -1 : null
  }
}

/**
 * Handles a failed poll. A signal or a terminating context ends the run normally; other errors are thrown.
 */
function stopped(): Outcome {
  const error = failure('zmq_poll')
  if (error.code === 'EINTR' || error.code === 'ETERM') return 0
  throw error
}
