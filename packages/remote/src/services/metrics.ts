import { BadRequest, CODES, Timeout } from '../common/errors.ts'
import { isPromise } from '../common/realms.ts'
import { type CallContext, current } from '../interface/call-context.ts'
import { method, provides } from '../interface/expose.ts'
import type { Hook, Invocation } from '../interface/invocation.ts'
import type { Header } from '../protocol/messages.ts'
import { isReceived } from '../protocol/received-errors.ts'
import { DeadlineWatch, type WatchedCall } from './deadline-watch.ts'
import { countError, type ErrorClassCount } from './error-classes.ts'
import { FailureWatch } from './failure-watch.ts'
import { type CallSlot, RecentCalls } from './recent-calls.ts'

/** The interface by which a daemon's metrics are read. */
export const METRICS = 'org.czmq.metrics'

/** The upper bounds of {@link MethodMetrics.buckets}, in seconds. One more bucket counts slower calls. */
export const LATENCY_BUCKETS: readonly number[] = [
  0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10,
]

/** The metrics of a method since the daemon started. */
export interface MethodMetrics {
  /** The name of the interface. */
  interface: string
  /** The name of the method. */
  method: string
  /**
   * Completed calls, including failed ones and those that were refused for overload. A call that runs past its
   * caller's timeout is counted then, as failed with `Timeout`, whether or not its method ever returns.
   */
  calls: number
  /** The number of failed calls, by code. */
  errors: Record<number, number>
  /**
   * The failures by class and code: at most 20 entries, plus one for all others. It is absent until a call
   * fails.
   */
  errorClasses?: ErrorClassCount[]
  /** True if this entry counts work from {@link Daemon.workMetrics} instead of calls to a method. */
  isWork?: true
  /** The number of calls in progress. */
  inFlight: number
  /**
   * The total duration of all calls, in seconds. A call lasts until its reply, or the start of its stream.
   */
  seconds: number
  /** A histogram of call durations; see {@link LATENCY_BUCKETS}. */
  buckets: number[]
  /** The last seconds that had calls. Only a reader that passes `onFailures` gets them. @internal */
  recent?: CallSlot[]
  /** How many calls in flight have passed their deadlines. It is sent with `recent`. @internal */
  overdue?: number
  /** How many failed calls had invalid arguments, which `recent` leaves out. It is sent with `recent`. @internal */
  invalid?: number
}

/**
 * Counts work that is not a call, such as a task that arrives in a stream. The metrics report this work in
 * the same form as the calls of a method.
 */
export interface WorkMetrics {
  /** Adds `change` to the number of work items in progress. */
  addInFlight(change: number): void
  /** Counts `count` successful items, by default one. `seconds` is the duration of each. */
  succeeded(seconds: number, count?: number): void
  /** Counts a failed item. Only the `name` and `code` of the error are kept. */
  failed(seconds: number, error: unknown): void
}

/**
 * The maximum number of names for {@link WorkMetrics}. Work under further names is counted in the `(other)`
 * entry of its interface.
 */
const MAX_WORK_NAMES = 100

/** What only the dashboard reads of a method. {@link MethodMetrics} explains the fields. */
interface MethodHealth {
  readonly recent: RecentCalls
  overdue: number
  invalid: number
}

const OVERDUE = new Timeout('The call timed out')

/** Collects the call metrics of a daemon. */
@provides(METRICS)
export class Metrics {
  readonly #methods = new Map<string, MethodMetrics>()
  readonly #work = new Map<string, WorkMetrics>()
  readonly #health = new Map<MethodMetrics, MethodHealth>()
  readonly #deadlines = new DeadlineWatch()
  readonly #failures = new FailureWatch()
  readonly #isKnown: (interfaceName: string, method: string) => boolean

  constructor(isKnown: (interfaceName: string, method: string) => boolean) {
    this.#isKnown = isKnown
  }

  /**
   * Returns a copy of all metrics, for peers and for {@link Daemon.metrics}.
   *
   * @param onFailures - Called once, as soon as 5% of subsequent calls have failed. It replaces the session's
   *   previous listener.
   */
  @method({ args: ['onFailures?'], idempotent: true })
  read(onFailures?: () => unknown): MethodMetrics[] {
    if (typeof onFailures === 'function') this.#failures.add(current(), onFailures)
    else if (onFailures !== undefined) throw new BadRequest('onFailures must be a function')
    this.#deadlines.check()
    const now = performance.now()
    return [...this.#methods.values()].map((each) => ({
      ...each,
      errors: { ...each.errors },
      ...(each.errorClasses && { errorClasses: each.errorClasses.map((entry) => ({ ...entry })) }),
      buckets: [...each.buckets],
      ...(onFailures && { ...this.#healthOf(each), recent: this.#healthOf(each).recent.read(now) }),
    }))
  }

  /** @internal */
  work(interfaceName: string, wanted: string): WorkMetrics {
    const idOf = (name: string): string => `work ${interfaceName} ${name}`
    const name = this.#work.has(idOf(wanted)) || this.#work.size < MAX_WORK_NAMES ? wanted : '(other)'
    const existingWork = this.#work.get(idOf(name))
    if (existingWork) return existingWork

    const entry: MethodMetrics = { ...createMetrics([interfaceName, name]), isWork: true }
    const work: WorkMetrics = {
      addInFlight: (change) => {
        entry.inFlight += change
      },
      succeeded: (seconds, count = 1) => this.#countSuccess(entry, seconds, count),
      failed: (seconds, error) => this.#countFailure(entry, seconds, error),
    }
    this.#methods.set(idOf(name), entry)
    this.#work.set(idOf(name), work)
    return work
  }

  /** @internal */
  readonly hook: Hook = (call, next) => {
    const entry = this.#entryFor(call)
    const begin = performance.now()
    entry.inFlight++
    try {
      const result = next()
      if (!isPromise(result)) {
        this.#countSuccess(entry, endCall(entry, begin), 1)
        return result
      }
      return this.#countWhenSettled(entry, { begin, context: call.context }, result)
    } catch (error) {
      this.#countFailure(entry, endCall(entry, begin), error)
      throw error
    }
  }

  /** Counts a call that was rejected before the hooks ran. `waited` is in milliseconds. @internal */
  readonly countRefused = (header: Header, error: Error, waited: number): void => {
    const name = (header.object ?? header.on) === undefined ? stringOrEmpty(header.interface) : null
    const entry = this.#entryFor({ interface: name, method: stringOrEmpty(header.method) })
    this.#countFailure(entry, waited / 1000, error)
  }

  async #countWhenSettled(
    entry: MethodMetrics,
    { begin, context }: { begin: number; context: CallContext },
    result: Promise<unknown>,
  ): Promise<unknown> {
    let isCounted = false
    const watched: WatchedCall = {
      getRemaining: () => context.remaining,
      onOverdue: () => {
        isCounted = true
        this.#healthOf(entry).overdue++
        this.#countFailure(entry, (performance.now() - begin) / 1000, OVERDUE)
      },
    }
    this.#deadlines.add(watched)

    try {
      const value = await result
      if (isCounted) return value
      const seconds = (performance.now() - begin) / 1000
      if (context.remaining > 0) this.#countSuccess(entry, seconds, 1)
      else this.#countFailure(entry, seconds, OVERDUE)
      return value
    } catch (error) {
      if (!isCounted) this.#countFailure(entry, (performance.now() - begin) / 1000, error)
      throw error
    } finally {
      entry.inFlight--
      this.#deadlines.delete(watched)
      if (isCounted) this.#healthOf(entry).overdue--
    }
  }

  #countSuccess(entry: MethodMetrics, seconds: number, count: number): void {
    addDurations(entry, seconds, count)
    this.#healthOf(entry).recent.add(count, 0)
    if (entry.interface !== METRICS) this.#failures.countSuccess(count)
  }

  #countFailure(entry: MethodMetrics, seconds: number, error: unknown): void {
    const code = codeOf(error)
    addDurations(entry, seconds, 1)
    entry.errors[code] = (entry.errors[code] ?? 0) + 1
    entry.errorClasses ??= []
    countError(entry.errorClasses, error)

    // Invalid arguments are the caller's mistake, and say nothing about the service's health. If the error is from
    // a call that the method has made, the mistake is the service's
    if (error instanceof BadRequest && !isReceived(error)) {
      this.#healthOf(entry).invalid++
      return
    }
    this.#healthOf(entry).recent.add(1, 1)
    if (entry.interface !== METRICS) this.#failures.countFailure()
  }

  #healthOf(entry: MethodMetrics): MethodHealth {
    return this.#health.getOrInsertComputed(entry, createHealth)
  }

  /**
   * Returns the entry for a method. Unknown methods share one entry, because callers can send arbitrary
   * names.
   */
  #entryFor({
    interface: name,
    method: methodName,
  }: Pick<Invocation, 'interface' | 'method'>): MethodMetrics {
    const isKnown = name !== null && this.#isKnown(name, methodName)
    const labels = isKnown ? [name, methodName] : [name === null ? '(object)' : '(unknown)', '']
    const id = labels.join(' ')
    const existingEntry = this.#methods.get(id)
    if (existingEntry) return existingEntry
    const entry = createMetrics(labels)
    this.#methods.set(id, entry)
    return entry
  }
}

/** Decrements the calls in flight, and returns the duration of the call in seconds. */
function endCall(entry: MethodMetrics, begin: number): number {
  entry.inFlight--
  return (performance.now() - begin) / 1000
}

function addDurations(entry: MethodMetrics, seconds: number, count: number): void {
  entry.calls += count
  entry.seconds += seconds * count
  const bucketIndex = LATENCY_BUCKETS.findIndex((limit) => seconds <= limit)
  const index = bucketIndex === -1 ? LATENCY_BUCKETS.length : bucketIndex
  entry.buckets[index] = (entry.buckets[index] ?? 0) + count
}

function createHealth(): MethodHealth {
  return { recent: new RecentCalls(), overdue: 0, invalid: 0 }
}

function stringOrEmpty(value: unknown): string {
  return typeof value === 'string' ? value : ''
}

function createMetrics([name = '', methodName = '']: readonly string[]): MethodMetrics {
  const buckets = new Array<number>(LATENCY_BUCKETS.length + 1).fill(0)
  return { interface: name, method: methodName, calls: 0, errors: {}, inFlight: 0, seconds: 0, buckets }
}

/**
 * Returns the code under which an error is counted. Codes above 1000 are all counted as `UNKNOWN`, because
 * applications may define any number of such codes.
 */
function codeOf(error: unknown): number {
  const { code } = Object(error) as { code?: unknown }
  return typeof code === 'number' && code > 0 && code <= 1000 ? code : CODES.UNKNOWN
}
