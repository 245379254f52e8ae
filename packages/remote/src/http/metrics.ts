import type { Context } from '../client/context.ts'
import type { Exposure } from '../gateway/exposure.ts'
import { METRICS } from '../services/metrics.ts'
import { prometheusText, type ServiceMetrics } from '../services/prometheus.ts'
import { Prober } from './probe.ts'

/**
 * The text of `/metrics`.
 *
 * @param answers - How many requests the gateway has answered with each status.
 */
export async function metricsText(
  context: Context,
  exposure: Exposure,
  answers: ReadonlyMap<number, number>,
): Promise<string> {
  return [
    prometheusText(await scrape(context, exposure)),
    '# HELP czmq_gateway_answers_total Requests that were answered, by status.\n',
    '# TYPE czmq_gateway_answers_total counter\n',
    ...[...answers].map(([status, count]) => `czmq_gateway_answers_total{status="${status}"} ${count}\n`),
  ].join('')
}

async function scrape(context: Context, exposure: Exposure): Promise<ServiceMetrics[]> {
  // If the interface of the metrics is exposed, its callers can read all of them anyway
  const hasAll = exposure.has(METRICS)
  const records = (await context.list()).filter(
    (each) => exposure.hasInstance(each) || (hasAll && each.interfaces.includes(METRICS)),
  )
  return Promise.all(
    records.map(async (record) => {
      const { up, methods } = await new Prober(context, record).probe()
      const shown = hasAll ? (methods ?? []) : exposure.metricsOf(record, methods ?? [])
      return { service: record.service, methods: shown, ...(up !== null && { up }) }
    }),
  )
}
