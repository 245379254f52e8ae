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

/** Milliseconds between two requests for tables: at least, and for each of their rows. */
const [TABLES_INTERVAL, ROW_INTERVAL] = [2000, 1]

/** What the dashboard knows about one instance. */
export class Instance {
  readonly series: Series = new Series()
  /** The counters of its exposed methods, as last read. */
  methods: readonly MethodMetrics[] = []
  /** As last read; they are out of date while there is a {@link tablesProblem}. */
  tables: readonly OfferedTable[] = []
  tablesProblem: string | null = null
  /** When it left the nameserver; null while it is registered. */
  goneAt: number | null = null
  /** When it was last asked; infinite while its reply is awaited. */
  askedAt: number = Number.NEGATIVE_INFINITY
  /** When it should be asked, even if it is not its turn. */
  wantedAt: number = Number.POSITIVE_INFINITY
  /** Until when there is a series for each method. For all of very many instances, these would cost too much. */
  detailedUntil = 0
  readonly #exposure: Exposure
  readonly #methodSeries = new Map<string, Series>()
  readonly #outage = new Outage()
  readonly #mainError = new MainError()
  #record: NameRecord
  #prober: Prober | null = null
  #probed: Probed | null = null
  #tablesDue = 0
  /** Counts pauses and restarts, after which earlier replies are ignored. */
  #epoch = 0

  constructor(record: NameRecord, exposure: Exposure) {
    this.#record = record
    this.#exposure = exposure
  }

  get record(): NameRecord {
    return this.#record
  }

  /** Its record has changed, or was registered again. */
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

  /** It is not asked for a while, so its state is not known. */
  pause(): void {
    this.#interrupt()
    this.#probed = null
    this.#outage.note(null, 0)
  }

  /** It has left the nameserver. */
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

  /** Has it asked again at the latest so many milliseconds after the last time, if the schedule has room. */
  wantWithin(time: number): void {
    if (Number.isFinite(this.askedAt)) this.wantedAt = Math.min(this.wantedAt, this.askedAt + time)
  }

  /** Asks for its metrics, and for its tables if they are due. Never rejects. */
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

  /** The dashboard's own calls are no load, and a service that refuses them is not failing. */
  #isOwnCall({ interface: name, method }: MethodMetrics): boolean {
    if (name === METRICS || method === 'introspect') return true
    return method === 'tables' && name === this.#record.data?.[TABLES]
  }

  /** The series of a method; an empty one if it has none. */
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

  /** The class and code of the error because of which it is failing, if that is known. */
  get cause(): string {
    return this.state === 'failing' ? shortened(this.#mainError.label) : ''
  }

  /** Explains its state, or why it has no figures. */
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

/** What a {@link Prober} depends on. */
function routeOf({ address, key, interfaces }: NameRecord): string {
  return JSON.stringify([address, key, interfaces])
}

function idOf({ interface: name, method }: MethodMetrics): string {
  return `${name} ${method}`
}
