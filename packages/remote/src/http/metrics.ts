import type { Context } from '../client/context.ts'
import type { Exposure } from '../gateway/exposure.ts'
import { METRICS } from '../services/metrics.ts'
import type { NameRecord } from '../services/nameserver-api.ts'
import { prometheusText, type ServiceMetrics } from '../services/prometheus.ts'
import { HandshakeQueue } from './handshake-queue.ts'
import { type ProbeResult, Prober } from './probe.ts'

/** Gathers `/metrics` from all services. */
export class Scraper {
  readonly #context: Context
  readonly #exposure: Exposure
  /**
   * The instances that the last complete scrape covered. They are probed without waiting in the
   * `HandshakeQueue`. Otherwise, any of them that have stopped responding would fill the queue and delay the
   * others.
   */
  #scrapedIds: ReadonlySet<string> = new Set()

  constructor(context: Context, exposure: Exposure) {
    this.#context = context
    this.#exposure = exposure
  }

  /**
   * Returns the metrics of the services and of the gateway in the Prometheus text format.
   *
   * @param statusCounts - The number of responses that the gateway has sent with each status.
   */
  async render(statusCounts: ReadonlyMap<number, number>): Promise<string> {
    return [
      prometheusText(await this.#scrape()),
      '# HELP czmq_gateway_answers_total Requests that were answered, by status.\n',
      '# TYPE czmq_gateway_answers_total counter\n',
      ...[...statusCounts].map(
        ([status, count]) => `czmq_gateway_answers_total{status="${status}"} ${count}\n`,
      ),
    ].join('')
  }

  async #scrape(): Promise<ServiceMetrics[]> {
    const exposure = this.#exposure
    // If the metrics interface is exposed, filtering is pointless: callers can read all metrics through that
    // interface
    const hasAll = exposure.has(METRICS)
    const records = (await this.#context.list()).filter(
      (each) => exposure.hasInstance(each) || (hasAll && each.interfaces.includes(METRICS)),
    )
    const handshakes = new HandshakeQueue()
    const serviceMetrics = await Promise.all(
      records.map(async (record) => {
        const probe = (): Promise<ProbeResult> => new Prober(this.#context, record).probe()
        const { up, methods } = await (this.#scrapedIds.has(idOf(record))
          ? probe()
          : handshakes.run(record, probe))
        const shownMethods = hasAll ? (methods ?? []) : exposure.filterMetrics(record, methods ?? [])
        return { service: record.service, methods: shownMethods, ...(up !== null && { up }) }
      }),
    )
    this.#scrapedIds = new Set(records.map(idOf))
    return serviceMetrics
  }
}

function idOf({ boot, service }: NameRecord): string {
  return `${boot} ${service}`
}
