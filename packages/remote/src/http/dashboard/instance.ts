import type { Context } from '../../client/context.ts'
import type { Exposure } from '../../gateway/exposure.ts'
import { FAILING } from '../../services/failure-watch.ts'
import { METRICS, type MethodMetrics } from '../../services/metrics.ts'
import type { NameRecord } from '../../services/nameserver-api.ts'
import { TABLES, type TablesApi } from '../../services/tables.ts'
import type { HandshakeQueue } from '../handshake-queue.ts'
import { messageOf, type Probed, Prober, proxyAt } from '../probe.ts'
import { sumOf } from './counts.ts'
import { MainError } from './main-error.ts'
import { type OfferedTable, offeredTables, shortened } from './offered-tables.ts'
import { Outage } from './outage.ts'
import { Series } from './series.ts'
import type { DownSince, State } from './views.ts'

/**
 * The minimum interval for polling tables, and the interval per row, so that large tables are polled less
 * often.
 */
const [TABLES_INTERVAL, ROW_INTERVAL] = [2000, 1]

/** The state, metrics and tables of one monitored instance. */
export class Instance {
  readonly series: Series = new Series()
  /** The latest counters of the exposed methods. */
  methods: readonly MethodMetrics[] = []
  /** The latest tables. They are stale while {@link tablesProblem} is set. */
  tables: readonly OfferedTable[] = []
  tablesProblem: string | null = null
  /** The time at which the instance was removed from the nameserver; null while it is registered. */
  goneAt: number | null = null
  /** The time of the last poll; Infinity while a poll is in progress, and -Infinity before the first one. */
  askedAt: number = Number.NEGATIVE_INFINITY
  /** The time by which the instance should be polled, even out of turn. */
  wantedAt: number = Number.POSITIVE_INFINITY
  /**
   * Series for individual methods are recorded until this time. Recording them for all instances would be too
   * expensive.
   */
  detailedUntil = 0
  readonly #exposure: Exposure
  readonly #methodSeries = new Map<string, Series>()
  readonly #outage = new Outage()
  readonly #mainError = new MainError()
  #record: NameRecord
  #prober: Prober | null = null
  #probed: Probed | null = null
  #tablesDue = 0
  /** Incremented on each pause and restart. Replies to requests from an earlier epoch are ignored. */
  #epoch = 0

  constructor(record: NameRecord, exposure: Exposure) {
    this.#record = record
    this.#exposure = exposure
  }

  get record(): NameRecord {
    return this.#record
  }

  /** Applies a changed or newly registered record. */
  update(record: NameRecord): void {
    if (record.boot !== this.#record.boot || this.goneAt !== null) this.pause()
    if (record.boot !== this.#record.boot) {
      for (const each of this.#allSeries()) each.restart(performance.now())
      this.#mainError.restart()
      this.methods = []
      this.tables = []
    }
    if (routeOf(record) !== routeOf(this.#record)) this.#prober = null
    this.#record = record
    this.goneAt = null
  }

  /** Resets the state to unknown, because polling is suspended. */
  pause(): void {
    this.#interrupt()
    this.#probed = null
    this.#outage.note(null, 0)
  }

  /** Marks the instance as removed from the nameserver. */
  leave(): void {
    this.#interrupt()
    this.goneAt = performance.now()
    this.tables = []
  }

  #interrupt(): void {
    this.#epoch++
    this.#prober = null
    this.askedAt = Number.NEGATIVE_INFINITY
    this.#tablesDue = 0
    this.tablesProblem = null
    for (const each of this.#allSeries()) each.interrupt(performance.now())
  }

  #allSeries(): Series[] {
    return [this.series, ...this.#methodSeries.values()]
  }

  /** Requests the next poll at most `time` milliseconds after the last one, if the schedule has room. */
  wantWithin(time: number): void {
    if (Number.isFinite(this.askedAt)) this.wantedAt = Math.min(this.wantedAt, this.askedAt + time)
  }

  /** Polls the metrics, and the tables if they are due. Never rejects. */
  ask(context: Context, handshakes: HandshakeQueue): Promise<void> {
    const epoch = this.#epoch
    this.askedAt = Number.POSITIVE_INFINITY
    const request = (): Promise<void> => this.#request(context, epoch)
    return this.#prober ? request() : handshakes.run(this.#record, request)
  }

  async #request(context: Context, epoch: number): Promise<void> {
    if (epoch !== this.#epoch) return
    const [begin, date] = [performance.now(), Date.now()]
    if (begin >= this.#tablesDue) void this.#askForTables(context)
    this.wantedAt = Number.POSITIVE_INFINITY
    this.#prober ??= new Prober(context, this.#record, () => {
      if (this.state !== 'failing') this.wantedAt = 0
    })
    const probed = await this.#prober.probe()
    if (epoch !== this.#epoch) return
    this.askedAt = begin
    this.#probed = probed
    this.#outage.note(probed.up, date)
    if (probed.methods) this.#count(probed.methods)
    else for (const each of this.#allSeries()) each.interrupt(performance.now())
  }

  #count(all: readonly MethodMetrics[]): void {
    const now = performance.now()
    this.methods = this.#exposure.metricsOf(this.#record, all).filter((each) => !this.#isOwnCall(each))
    this.#mainError.read(now, this.methods)
    this.series.add(now, sumOf(this.methods))
    const series = new Map(
      now < this.detailedUntil ? this.methods.map((each) => [each, this.seriesOf(each)]) : [],
    )
    this.#methodSeries.clear()
    for (const [method, each] of series) {
      each.add(now, sumOf([method]))
      this.#methodSeries.set(idOf(method), each)
    }
  }

  /**
   * Detects the dashboard's own calls. They are not real load, and a service that rejects them is not
   * failing.
   */
  #isOwnCall({ interface: name, method }: MethodMetrics): boolean {
    if (name === METRICS || method === 'introspect') return true
    return method === 'tables' && name === this.#record.data?.[TABLES]
  }

  /** Returns the series of a method, or a new, empty series. */
  seriesOf(method: MethodMetrics): Series {
    return this.#methodSeries.get(idOf(method)) ?? new Series()
  }

  async #askForTables(context: Context): Promise<void> {
    const name = this.#record.data?.[TABLES]
    if (typeof name !== 'string' || !this.#record.interfaces.includes(name) || !this.#exposure.has(name)) {
      this.tables = []
      this.tablesProblem = null
      return
    }
    const [epoch, begin] = [this.#epoch, performance.now()]
    this.#tablesDue = Number.POSITIVE_INFINITY
    const reply = await proxyAt<TablesApi>(context, this.#record, name)
      .then(async (proxy) => offeredTables(await proxy.tables()))
      .catch((error: unknown) => shortened(messageOf(error)))
    if (epoch !== this.#epoch) return
    this.tablesProblem = typeof reply === 'string' ? reply : null
    if (typeof reply !== 'string') this.tables = reply
    const rows = this.tables.reduce((sum, each) => sum + each.rows.length, 0)
    this.#tablesDue = begin + Math.max(TABLES_INTERVAL, rows * ROW_INTERVAL)
  }

  get state(): State {
    const up = this.#probed?.up
    if (up === false) return 'down'
    if (this.goneAt !== null) return 'gone'
    if (up !== true) return up === null ? 'unknown' : 'checking'
    if ((this.series.figures?.errors ?? 0) >= FAILING) return 'failing'
    return this.tablesProblem !== null || this.tables.some(({ problems }) => problems > 0) ? 'warning' : 'up'
  }

  get down(): DownSince | null {
    return this.#outage.since
  }

  /** The class and code of the most frequent error while the instance is failing; otherwise empty. */
  get cause(): string {
    return this.state === 'failing' ? shortened(this.#mainError.label) : ''
  }

  /** A sentence that explains the state, or why there are no metrics. */
  get note(): string {
    const { state } = this
    if (this.goneAt !== null)
      return state === 'down' ? 'It stopped responding, and its name is gone' : 'It is no longer registered'
    const reason = shortened(this.#probed?.reason ?? '')
    if (state !== 'warning' && state !== 'failing') return reason
    const { failed = 0, calls = 0 } = this.series.figures ?? {}
    const errors = state === 'failing' ? `${failed} of ${calls} ${calls === 1 ? 'call' : 'calls'} failed` : ''
    return [errors, ...this.#tableNotes(), reason].filter((each) => each !== '').join('. ')
  }

  #tableNotes(): string[] {
    if (this.tablesProblem !== null) return [`Its tables cannot be read: ${this.tablesProblem}`]
    return this.tables
      .filter(({ problems }) => problems > 0)
      .map(({ title, problems }) => `${problems} ${problems === 1 ? 'problem' : 'problems'} in ${title}`)
  }
}

/** Serialises the fields of a record that a {@link Prober} depends on. */
function routeOf({ address, key, interfaces }: NameRecord): string {
  return JSON.stringify([address, key, interfaces])
}

function idOf({ interface: name, method }: MethodMetrics): string {
  return `${name} ${method}`
}
