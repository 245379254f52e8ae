import { CODES } from '../../common/errors.ts'
import type { Exposure } from '../../gateway/exposure.ts'
import { METRICS, type MethodMetrics } from '../../services/metrics.ts'
import { sumOf } from './counts.ts'
import type { Instance } from './instance.ts'
import { HISTORY, Series } from './series.ts'
import { compareNames, filterOf, sliceOf } from './slices.ts'
import { tableView, titlesOf } from './table-views.ts'
import {
  type Figures,
  type InstanceRow,
  type InstanceView,
  MEASURES,
  type MethodRow,
  type Slice,
  STATES,
  type Summary,
} from './views.ts'

/** The most points of a small chart, and of a large one. */
const [SMALL, LARGE] = [60, 300]
/** Milliseconds between two requests to an instance that a viewer has opened, and to one in the rows of an overview. */
const [OPENED, LISTED] = [1000, 5000]
const CODE_NAMES: ReadonlyMap<string, string> = new Map(
  Object.entries(CODES).map(([name, code]) => [String(code), name]),
)

export function summaryOf(instances: readonly Instance[], hasNameserver: boolean): Summary {
  const states = Object.fromEntries(STATES.map((each) => [each, 0])) as Summary['states']
  const summary = { hasNameserver, states, rate: 0, failures: 0, inFlight: 0, tables: titlesOf(instances) }
  for (const { state, series } of instances) {
    const { rate, errors, inFlight = 0 } = series.figures ?? {}
    states[state]++
    summary.rate += rate ?? 0
    summary.failures += (rate ?? 0) * (errors ?? 0)
    summary.inFlight += inFlight
  }
  return summary
}

/** The overview: by state, or by the measure that the query names in `sort`, highest first; then in the given order. */
export function overview(
  instances: readonly Instance[],
  query: URLSearchParams,
  exposure: Exposure,
): Slice<InstanceRow> {
  const matches = filterOf(query)
  const measure = MEASURES.find((each) => each === query.get('sort'))
  const rankOf = ({ state, series }: Instance): number =>
    measure ? -(series.figures?.[measure] ?? -1) : STATES.indexOf(state)
  const ranked = instances
    .filter((each) => !query.get('filter') || matches(textOf(each, exposure)))
    .map((instance) => ({ instance, rank: rankOf(instance) }))
    .sort((one, other) => one.rank - other.rank)
  return sliceOf(ranked, query, ({ instance }) => {
    instance.wantWithin(LISTED)
    return rowOf(instance, SMALL)
  })
}

function textOf(instance: Instance, exposure: Exposure): string {
  const { service, address, metadata } = instance.record
  return [service, instance.state, ...address, ...metadata, ...interfacesOf(instance, exposure)]
    .join(' ')
    .toLowerCase()
}

function interfacesOf({ record }: Instance, exposure: Exposure): string[] {
  return record.interfaces.filter((each) => each !== METRICS && exposure.has(each))
}

function rowOf({ record, state, note, series }: Instance, points: number): InstanceRow {
  return {
    name: record.service,
    addresses: record.address,
    tags: record.metadata,
    state,
    note,
    hasMetrics: record.interfaces.includes(METRICS),
    figures: series.figures,
    history: series.history(performance.now(), points),
  }
}

/** One instance with its methods and tables. From now on, its methods have charts. */
export function instanceView(instance: Instance, exposure: Exposure): InstanceView {
  instance.wantWithin(OPENED)
  instance.detailedUntil = performance.now() + HISTORY
  const methods = instance.series.figures ? instance.methods.map((each) => methodRow(instance, each)) : []
  const errorsOf = ({ figures }: MethodRow): number => figures.errors ?? 0
  const nameOf = ({ interface: name, method }: MethodRow): string => `${name} ${method}`
  methods.sort((one, other) => errorsOf(other) - errorsOf(one) || compareNames(nameOf(one), nameOf(other)))
  const tables = titlesOf([instance]).flatMap(
    ({ title }) => tableView([instance], title, new URLSearchParams()) ?? [],
  )
  return { ...rowOf(instance, LARGE), interfaces: interfacesOf(instance, exposure), methods, tables }
}

function methodRow(instance: Instance, method: MethodMetrics): MethodRow {
  const series = instance.seriesOf(method)
  return {
    interface: method.interface,
    method: method.method,
    figures: series.figures ?? sinceStart(method),
    history: series.history(performance.now(), SMALL),
    total: method.calls,
    errors: Object.entries(method.errors).map(([code, count]) => ({
      code,
      name: CODE_NAMES.get(code) ?? '',
      count,
    })),
  }
}

function sinceStart(method: MethodMetrics): Figures {
  return new Series().add(0, sumOf([method]))
}
