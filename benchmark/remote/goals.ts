import { median, whole } from '../measure.ts'

/** Units a second that a contestant did in each run; empty where it has no such thing or did not take part. */
export type Rates = (measurement: string, contestant: string) => number[]

/** What @czmq/remote is to reach. */
interface Goal {
  title: string
  measurement: string
  /** With whom it is compared. */
  other?: string
  /** What is compared: of a run, from the rates of @czmq/remote and of the other. */
  value: (rate: number, other: number) => number
  is: (value: number) => boolean
  shown: (value: number) => string
}

const atLeast = (title: string, measurement: string, rate: number, unit: string): Goal => ({
  title,
  measurement,
  value: (each) => each,
  is: (value) => value >= rate,
  shown: (value) => `${whole(value)} ${unit}`,
})

const times = (title: string, measurement: string, other: string, ratio: number): Goal => ({
  title,
  measurement,
  other,
  value: (rate, others) => rate / others,
  is: (value) => value >= ratio,
  shown: (value) => `${value.toFixed(2)} times`,
})

const GOALS: readonly Goal[] = [
  times("one call after the other: ahead of Cap'n Web", 'sequential', 'capnweb', 1),
  times('one call after the other: ahead of sockets alone', 'sequential', 'raw', 1),
  times('connecting: at least 0.8 of sockets alone', 'connect', 'raw', 0.8),
  times('connecting: ahead of gRPC', 'connect', 'grpc', 1),
  times("connecting: ahead of Cap'n Web", 'connect', 'capnweb', 1),
  times('64 calls in flight: at least twice as many as gRPC', 'in-flight', 'grpc', 2),
  atLeast('batches: at least 300,000 calls a second', 'batch', 300_000, 'calls/s'),
  atLeast('calls without an answer: at least 200,000 a second', 'oneway', 200_000, 'calls/s'),
  atLeast('streams: at least 300,000 items a second', 'stream', 300_000, 'items/s'),
  atLeast('attachments by ipc: at least 1 GB a second', 'attachments-ipc', 1000, 'MB/s'),
]

/** For each goal what was measured, as the median of what the runs say, and whether that is enough. */
export function judged(rates: Rates): string[][] {
  return GOALS.map(({ title, measurement, other, value, is, shown }) => {
    const others = other === undefined ? [] : rates(measurement, other)
    const values = rates(measurement, 'czmq-remote').map((rate, run) =>
      value(rate, others[run] ?? Number.NaN),
    )
    if (values.length === 0 || values.some(Number.isNaN)) return [title, '—', 'not measured']
    const middle = median(values)
    return [title, shown(middle), is(middle) ? 'reached' : 'missed']
  })
}
