import { CODES } from '../../common/errors.ts'
import type { Exposure } from '../../gateway/exposure.ts'
import { METRICS, type MethodMetrics } from '../../services/metrics.ts'
import { sumOf } from './counts.ts'
import type { Instance } from './instance.ts'
import { shortened } from './offered-tables.ts'
import { HISTORY, Series } from './series.ts'
import { compareNames, filterOf, sliceOf } from './slices.ts'
import { tableView, titlesOf } from './table-views.ts'
import {
  type Figures,
  type Group,
  type InstanceRow,
  type InstanceView,
  MEASURES,
  type MethodRow,
  type NameserverRow,
  type OverviewView,
  PROBLEMS,
  STATES,
  type Summary,
} from './views.ts'

/** The maximum number of points in a small chart, and in a large one. */
const [SMALL, LARGE] = [60, 300]
/** The polling intervals for an instance whose page is open, and for one that is visible in the overview. */
const [OPENED, LISTED] = [1000, 5000]
const CODE_NAMES: ReadonlyMap<string, string> = new Map(
  Object.entries(CODES).map(([name, code]) => [String(code), name]),
)

/** A snapshot of the monitored instances and nameservers. */
export interface Known {
  readonly instances: readonly Instance[]
  readonly nameservers: readonly NameserverRow[]
  readonly hasNameserver: boolean
}

export function summaryOf({ instances, nameservers, hasNameserver }: Known): Summary {
  const nameserverProblems = nameservers.filter(({ state }) => PROBLEMS.includes(state)).length
  const states = Object.fromEntries(STATES.map((each) => [each, 0])) as Summary['states']
  const summary = {
    hasNameserver,
    nameserverProblems,
    states,
    rate: 0,
    failures: 0,
    inFlight: 0,
    tables: titlesOf(instances),
  }
  for (const { state, series } of instances) {
    const { rate, errors, inFlight = 0 } = series.figures ?? {}
    states[state]++
    summary.rate += rate ?? 0
    summary.failures += (rate ?? 0) * (errors ?? 0)
    summary.inFlight += inFlight
  }
  return summary
}

/**
 * Builds the overview. Rows are sorted by state, or in descending order of the measure in the query's `sort`.
 * With `group=interface`, an instance has a row under each of its interfaces.
 */
export function overview(
  { instances, nameservers }: Known,
  query: URLSearchParams,
  exposure: Exposure,
): OverviewView {
  const matches = filterOf(query)
  const measure = MEASURES.find((each) => each === query.get('sort'))
  const rankOf = ({ state, series }: Instance): number =>
    measure ? -(series.figures?.[measure] ?? -1) : STATES.indexOf(state)
  const ranked = instances
    .filter((each) => !query.get('filter') || matches(textOf(each, exposure)))
    .map((instance) => ({ instance, rank: rankOf(instance) }))
    .sort((one, other) => one.rank - other.rank)
  const listed: Listed[] = query.get('group') === 'interface' ? grouped(ranked, exposure) : ranked
  const slice = sliceOf(listed, query, ({ instance, group }) => {
    instance.wantWithin(LISTED)
    return { ...rowOf(instance, exposure, SMALL), ...(group && { group }) }
  })
  const isShown = ({ address, state }: NameserverRow): boolean =>
    matches(`nameserver ${state} ${address.toLowerCase()}`)
  return { ...slice, nameservers: nameservers.filter(isShown) }
}

interface Listed {
  readonly instance: Instance
  readonly rank: number
  readonly group?: Group
}

/** Groups rows by interface. Groups are sorted by the rank of their first row, then by name. */
function grouped(ranked: readonly Listed[], exposure: Exposure): Listed[] {
  const groups = new Map<string, { group: Group; rank: number; members: Listed[] }>()
  for (const { instance, rank } of ranked) {
    const names = interfacesOf(instance, exposure)
    for (const name of names.length > 0 ? names : [METRICS]) {
      const entry = groups.get(name) ?? {
        group: { interface: name, instances: 0, healthy: 0 },
        rank,
        members: [],
      }
      groups.set(name, entry)
      entry.members.push({ instance, rank, group: entry.group })
      if (instance.state !== 'gone') entry.group.instances++
      if (instance.state === 'up') entry.group.healthy++
    }
  }
  return [...groups.values()]
    .sort((one, other) => one.rank - other.rank || compareNames(one.group.interface, other.group.interface))
    .flatMap(({ members }) => members)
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

function rowOf(instance: Instance, exposure: Exposure, points: number): InstanceRow {
  const { record, state, note, series, down, cause } = instance
  return {
    name: record.service,
    isUnnamed: record.service === `/auto/${record.boot}`,
    interfaces: interfacesOf(instance, exposure),
    addresses: record.address,
    tags: record.metadata,
    state,
    note,
    down,
    cause,
    hasMetrics: record.interfaces.includes(METRICS),
    figures: series.figures,
    history: series.history(performance.now(), points),
  }
}

/**
 * Builds the view of one instance, with its methods and tables. Also starts recording charts for its methods.
 */
export function instanceView(instance: Instance, exposure: Exposure): InstanceView {
  instance.wantWithin(OPENED)
  instance.detailedUntil = performance.now() + HISTORY
  const methods = instance.series.figures ? instance.methods.map((each) => methodRow(instance, each)) : []
  const shareOf = ({ figures }: MethodRow): number => figures.errors ?? 0
  const nameOf = ({ interface: name, method }: MethodRow): string => `${name} ${method}`
  methods.sort((one, other) => shareOf(other) - shareOf(one) || compareNames(nameOf(one), nameOf(other)))
  const tables = titlesOf([instance]).flatMap(
    ({ title }) => tableView([instance], title, new URLSearchParams()) ?? [],
  )
  return { ...rowOf(instance, exposure, LARGE), methods, tables }
}

function methodRow(instance: Instance, method: MethodMetrics): MethodRow {
  const series = instance.seriesOf(method)
  return {
    interface: method.interface,
    method: method.method,
    isWork: method.isWork === true,
    figures: series.figures ?? sinceStart(method),
    history: series.history(performance.now(), SMALL),
    total: method.calls,
    errors: errorsOf(method),
  }
}

function errorsOf({ errors, errorClasses }: MethodMetrics): MethodRow['errors'] {
  if (errorClasses)
    return errorClasses.map(({ name, code, count }) => ({
      name: shortened(name),
      code: shortened(code),
      count,
    }))
  return Object.entries(errors).map(([code, count]) => ({
    name: '',
    code: CODE_NAMES.get(code) ?? code,
    count,
  }))
}

function sinceStart(method: MethodMetrics): Figures {
  return new Series().add(0, sumOf([method]))
}
