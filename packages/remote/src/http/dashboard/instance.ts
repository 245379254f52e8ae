import type { Context } from '../../client/context.ts'
import type { Exposure } from '../../gateway/exposure.ts'
import { METRICS, type MethodMetrics } from '../../services/metrics.ts'
import type { NameRecord } from '../../services/nameserver-api.ts'
import { TABLES, type TablesApi } from '../../services/tables.ts'
import type { HandshakeQueue } from '../handshake-queue.ts'
import { connectToInstance, type ProbeResult, Prober } from '../probe.ts'
import { mergeSlots, sumCounts } from './counts.ts'
import {
  describeFailures,
  describeLostInterfaces,
  describeOverdueCalls,
  describeTableProblems,
  NOTES_AFTER_LEAVING,
} from './notes.ts'
import { type OfferedTable, truncate } from './offered-tables.ts'
import { Outage } from './outage.ts'
import { Restarts } from './restarts.ts'
import { Series, type SeriesStatus } from './series.ts'
import { TablePoller } from './table-poller.ts'
import { type DownSince, type Gap, PROBLEM_STATES, type State } from './views.ts'

type StateFields = 'state' | 'note' | 'down' | 'cause' | 'isProblem' | 'uptime' | 'restartNote'

/** What the views read of an instance. */
export interface InstanceStatus
  extends Readonly<Pick<Instance, StateFields | 'record' | 'methods' | 'tables' | 'tablesGap'>> {
  readonly series: SeriesStatus
  seriesOf(method: MethodMetrics): SeriesStatus
  requestPollWithin(time: number): void
  detailedUntil: number
}

/** The state, metrics and tables of one monitored instance. */
export class Instance {
  readonly series: Series = new Series()
  /** The latest counters of the exposed methods. */
  methods: readonly MethodMetrics[] = []
  /** The time at which the instance was removed from the nameserver; null while it is registered. */
  unregisteredAt: number | null = null
  /** The last time at which the instance was known to be running. */
  aliveAt: number = Number.NEGATIVE_INFINITY
  /** The time of the last poll; Infinity while a poll is in progress, and -Infinity before the first one. */
  polledAt: number = Number.NEGATIVE_INFINITY
  /** The time at which the instance gets priority for polling over instances that have waited longer. */
  pollDueAt: number = Number.POSITIVE_INFINITY
  /**
   * Until this time, a separate chart series is recorded for each method. Always recording them for every
   * instance would be too expensive.
   */
  detailedUntil = 0
  /** The interfaces of an unregistered instance that no other instance provides. The monitor sets this. */
  lostInterfaces: readonly string[] = []
  readonly #exposure: Exposure
  readonly #methodSeries = new Map<string, Series>()
  readonly #outage = new Outage()
  readonly #restarts: Restarts
  readonly #tablePoller = new TablePoller()
  #record: NameRecord
  #prober: Prober | null = null
  #lastProbe: ProbeResult | null = null
  /** Whether the instance was a problem when polling stopped. It counts as one until it has been checked again. */
  #wasProblem = false
  /**
   * Incremented whenever the instance is paused, restarts or is unregistered. A reply is ignored if this
   * number has changed since its request was sent.
   */
  #epoch = 0

  constructor(record: NameRecord, exposure: Exposure) {
    this.#record = record
    this.#exposure = exposure
    this.#restarts = new Restarts(record.boot)
  }

  get record(): NameRecord {
    return this.#record
  }

  /** Applies a changed or newly registered record. */
  update(record: NameRecord): void {
    const wasClean = this.state === 'gone'
    const hasRestarted = record.boot !== this.#record.boot
    const hasReturned = this.unregisteredAt !== null

    if (hasRestarted || hasReturned) {
      if (wasClean) this.#tablePoller.clear()
      this.pause()
      this.#wasProblem = false
      this.#outage.record(null, 0)
    }
    if (hasRestarted) {
      for (const each of this.#allSeries()) each.restart(performance.now())
      this.methods = []
      this.#restarts.add(record.boot, { wasClean })
    }

    if (serialiseProberInputs(record) !== serialiseProberInputs(this.#record)) this.#prober = null
    this.#record = record
    this.unregisteredAt = null
  }

  /**
   * Discards the result of the last poll, and leaves a gap in the charts. Called when polling stops, and when
   * the instance restarts or registers again.
   */
  pause(): void {
    this.#wasProblem = this.isProblem
    this.#interrupt()
    this.#lastProbe = null
    this.#outage.pause()
  }

  /** Marks the instance as removed from the nameserver. */
  markUnregistered(): void {
    this.#interrupt()
    this.unregisteredAt = performance.now()
  }

  #interrupt(): void {
    this.#epoch++
    this.#prober = null
    this.polledAt = Number.NEGATIVE_INFINITY
    this.#tablePoller.interrupt()
    for (const each of this.#allSeries()) each.interrupt(performance.now())
  }

  #allSeries(): Series[] {
    return [this.series, ...this.#methodSeries.values()]
  }

  /**
   * Asks for the next poll to happen at most `time` milliseconds after the last one. The poll may be later if
   * many instances ask.
   */
  requestPollWithin(time: number): void {
    if (Number.isFinite(this.polledAt)) this.pollDueAt = Math.min(this.pollDueAt, this.polledAt + time)
  }

  /** Polls the metrics, and the tables if they are due. Never rejects. */
  poll(context: Context, handshakes: HandshakeQueue): Promise<void> {
    const epoch = this.#epoch
    this.polledAt = Number.POSITIVE_INFINITY
    const request = (): Promise<void> => this.#probe(context, epoch)
    return this.#prober ? request() : handshakes.run(this.#record, request)
  }

  async #probe(context: Context, epoch: number): Promise<void> {
    if (epoch !== this.#epoch) return

    const begin = performance.now()
    const date = Date.now()
    this.#pollTables(context)
    this.pollDueAt = Number.POSITIVE_INFINITY
    this.#prober ??= new Prober(context, this.#record, () => {
      if (this.state !== 'failing') this.pollDueAt = 0
    })
    const result = await this.#prober.probe()
    if (epoch !== this.#epoch) return

    this.polledAt = begin
    this.#lastProbe = result
    this.#outage.record(result.up, date)
    if (result.up) this.aliveAt = begin
    else this.#tablePoller.interrupt()
    if (result.methods) this.#recordMetrics(result.methods)
    else for (const each of this.#allSeries()) each.interrupt(performance.now())
    if (this.state !== 'checking') this.#wasProblem = false
  }

  #recordMetrics(metrics: readonly MethodMetrics[]): void {
    const now = performance.now()
    this.methods = this.#exposure
      .filterMetrics(this.#record, metrics)
      .filter((each) => !this.#isOwnCall(each))
    this.series.add(now, sumCounts(this.methods), mergeSlots(this.methods))
    this.#recordMethodSeries(now)
  }

  /** Extends the series of the current methods while details are wanted, and drops all other series. */
  #recordMethodSeries(now: number): void {
    const methods = now < this.detailedUntil ? this.methods : []
    const series = new Map(methods.map((each) => [each, this.seriesOf(each)]))
    this.#methodSeries.clear()
    for (const [method, each] of series) {
      each.add(now, sumCounts([method]), mergeSlots([method]))
      this.#methodSeries.set(methodKeyOf(method), each)
    }
  }

  /**
   * Whether a metrics entry counts calls that the dashboard itself makes. Such entries are left out: they are
   * not real load, and a service that rejects these calls should not be shown as failing.
   */
  #isOwnCall({ interface: name, method }: MethodMetrics): boolean {
    if (name === METRICS || method === 'introspect') return true
    return method === 'tables' && name === this.#record.data?.[TABLES]
  }

  /** Returns the series of a method, or a new, empty series. */
  seriesOf(method: MethodMetrics): Series {
    return this.#methodSeries.get(methodKeyOf(method)) ?? new Series()
  }

  /** Returns a copy that later polls do not change. */
  freeze(): InstanceStatus {
    const { record, state, note, down, cause, methods, tables, tablesGap, isProblem, uptime, restartNote } =
      this
    const methodSeries = new Map([...this.#methodSeries].map(([key, series]) => [key, series.freeze()]))
    return {
      ...{ record, state, note, down, cause, methods, tables, tablesGap, isProblem, uptime, restartNote },
      series: this.series.freeze(),
      seriesOf: (method) => methodSeries.get(methodKeyOf(method)) ?? new Series(),
      requestPollWithin: () => undefined,
      detailedUntil: 0,
    }
  }

  #pollTables(context: Context): void {
    const record = this.#record
    const name = record.data?.[TABLES]
    if (typeof name === 'string' && record.interfaces.includes(name) && this.#exposure.has(name))
      void this.#tablePoller.poll(async () =>
        (await connectToInstance<TablesApi>(context, record, name)).tables(),
      )
    else this.#tablePoller.clear()
  }

  /** The latest tables. Their rows must not be shown while there is a {@link tablesGap}. */
  get tables(): readonly OfferedTable[] {
    // If an instance that has left is a problem, its tabs stay, and report its rows as missing
    return this.state === 'gone' && !this.isProblem ? [] : this.#tablePoller.tables
  }

  /** Why the rows of the tables are not current; null if they are. */
  get tablesGap(): Gap | null {
    const { isCurrent, problem } = this.#tablePoller
    if (this.state === 'down') return { reason: 'It is down.', isProblem: true }
    const isUnreadable = this.unregisteredAt !== null || this.#lastProbe?.up === null
    if (isUnreadable) return { reason: this.note, isProblem: true }
    if (problem !== null) return { reason: problem, isProblem: true }
    return isCurrent ? null : { reason: 'The gateway is waiting for them.', isProblem: false }
  }

  get state(): State {
    const up = this.#lastProbe?.up
    if (up === false) return 'down'
    if (this.unregisteredAt !== null) return this.#stateAfterLeaving(this.unregisteredAt)
    if (up === undefined) return 'checking'
    if (up === null) return 'unknown'

    if (this.series.verdict === 'failing') return 'failing'
    return describeTableProblems(this.#tablePoller).length > 0 ? 'warning' : 'up'
  }

  #stateAfterLeaving(leftAt: number): keyof typeof NOTES_AFTER_LEAVING {
    if (this.#outage.since) return 'down'
    // A daemon renews its lease long before half of it has passed, so the record cannot have expired by then
    return leftAt - this.aliveAt < this.#record.lease / 2 ? 'gone' : 'unknown'
  }

  get down(): DownSince | null {
    return this.state === 'down' ? this.#outage.since : null
  }

  /** The class and code of the most frequent error while the instance is failing; otherwise empty. */
  get cause(): string {
    return this.state === 'failing' ? this.series.topError : ''
  }

  /** Whether the page's badge counts the instance. One that merely cannot be judged is not a problem. */
  get isProblem(): boolean {
    const { state } = this
    if (state === 'gone') return this.lostInterfaces.length > 0
    if (state === 'unknown') return this.unregisteredAt !== null
    return state === 'checking' ? this.#wasProblem : PROBLEM_STATES.includes(state)
  }

  get uptime(): number | null {
    return this.unregisteredAt === null && this.#lastProbe?.up ? this.#restarts.uptime : null
  }

  get restartNote(): string {
    return this.#restarts.describe({ hasStopped: this.state === 'down' || this.unregisteredAt !== null })
  }

  /** A sentence that explains the state, or why there are no metrics. */
  get note(): string {
    if (this.state === 'gone' && this.isProblem) return describeLostInterfaces(this.lostInterfaces)
    if (this.unregisteredAt !== null) return NOTES_AFTER_LEAVING[this.#stateAfterLeaving(this.unregisteredAt)]
    const reason = truncate(this.#lastProbe?.reason ?? '')
    if (!this.#lastProbe?.up) return reason
    const notes = [
      describeOverdueCalls(this.series.figures ? this.methods : []),
      describeFailures(this.series),
      ...describeTableProblems(this.#tablePoller),
      reason,
    ]
    return notes.filter((each) => each !== '').join('. ')
  }
}

/** Serialises the fields of a record that a {@link Prober} depends on. */
function serialiseProberInputs({ address, key, interfaces }: NameRecord): string {
  return JSON.stringify([address, key, interfaces])
}

function methodKeyOf({ interface: name, method }: MethodMetrics): string {
  return `${name} ${method}`
}
