import { LATENCY_BUCKETS, type MethodMetrics } from './metrics.ts'

/** The metrics of a service, with its name. */
export interface ServiceMetrics {
  /** The name of the service. */
  readonly service: string
  /** The metrics of each of its methods. */
  readonly methods: readonly MethodMetrics[]
  /** Whether the service has replied. It is exported as `czmq_remote_up`. */
  readonly up?: boolean
}

/** Formats metrics for Prometheus. */
export function prometheusText(services: readonly ServiceMetrics[]): string {
  const series = services.flatMap(({ service, methods }) =>
    methods.map((each) => ({ each, labels: { service, interface: each.interface, method: each.method } })),
  )
  const upSamples = services.flatMap(({ service, up }) =>
    up === undefined ? [] : [formatSample('czmq_remote_up', { service }, Number(up))],
  )
  return [
    ...(upSamples.length > 0
      ? formatHeader('czmq_remote_up', 'gauge', 'Whether the service has replied.')
      : []),
    ...upSamples,
    ...formatHeader('czmq_remote_calls_total', 'counter', 'Calls that have ended.'),
    ...series.map(({ each, labels }) => formatSample('czmq_remote_calls_total', labels, each.calls)),
    ...formatHeader('czmq_remote_errors_total', 'counter', 'Calls that have failed, by code.'),
    ...series.flatMap(({ each, labels }) =>
      Object.entries(each.errors).map(([code, count]) =>
        formatSample('czmq_remote_errors_total', { ...labels, code }, count),
      ),
    ),
    ...formatHeader(
      'czmq_remote_errors_by_class_total',
      'counter',
      'Calls that have failed, by the class and code of the error.',
    ),
    ...series.flatMap(({ each, labels }) =>
      (each.errorClasses ?? []).map(({ name, code, count }) =>
        formatSample('czmq_remote_errors_by_class_total', { ...labels, class: name, code }, count),
      ),
    ),
    ...formatHeader('czmq_remote_calls_in_flight', 'gauge', 'Calls in progress.'),
    ...series.map(({ each, labels }) => formatSample('czmq_remote_calls_in_flight', labels, each.inFlight)),
    ...formatHeader('czmq_remote_call_seconds', 'histogram', 'Time until calls return.'),
    ...series.flatMap(({ each, labels }) => formatHistogram(labels, each)),
    '',
  ].join('\n')
}

function formatHeader(name: string, type: string, help: string): string[] {
  return [`# HELP ${name} ${help}`, `# TYPE ${name} ${type}`]
}

type Labels = Readonly<Record<string, string>>

function formatHistogram(labels: Labels, { buckets, seconds, calls }: MethodMetrics): string[] {
  let sum = 0
  const lines = buckets.map((count, index) => {
    sum += count
    return formatSample('czmq_remote_call_seconds_bucket', { ...labels, le: formatBucketBound(index) }, sum)
  })
  return [
    ...lines,
    formatSample('czmq_remote_call_seconds_sum', labels, seconds),
    formatSample('czmq_remote_call_seconds_count', labels, calls),
  ]
}

function formatBucketBound(index: number): string {
  return index < LATENCY_BUCKETS.length ? String(LATENCY_BUCKETS[index]) : '+Inf'
}

function formatSample(name: string, labels: Labels, value: number): string {
  const list = Object.entries(labels).map(([key, text]) => `${key}="${escapeLabel(text)}"`)
  return `${name}{${list.join(',')}} ${Number(value)}`
}

function escapeLabel(text: string): string {
  return String(text).replace(/[\\"\n]/g, (each) => (each === '\n' ? '\\n' : `\\${each}`))
}
