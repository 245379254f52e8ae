// The rows of the engine benchmark. Each compares the medians of two measurements from the same run.

export interface Row {
  readonly title: string
  readonly unit: 'per second' | 'ms'
  /** The name of the engines' measurement, which is compared with the one named in `other`. */
  readonly ours: string
  readonly other: string
}

export const ROWS: readonly Row[] = [
  {
    title: 'x * 2, one message per item: Node.js vs piscina',
    unit: 'per second',
    ours: 'node runs',
    other: 'piscina',
  },
  {
    title: 'x * 2, one message per item: Python vs ProcessPoolExecutor',
    unit: 'per second',
    ours: 'python runs',
    other: 'executor',
  },
  { title: 'map(x * 2): Node.js vs joblib', unit: 'per second', ours: 'node map', other: 'joblib' },
  { title: 'map(x * 2): Python vs joblib', unit: 'per second', ours: 'python map', other: 'joblib' },
  {
    title: 'x * 2, sequential: Node.js vs piscina',
    unit: 'per second',
    ours: 'node calls',
    other: 'piscina calls',
  },
  { title: 'the same with spin: 200', unit: 'per second', ours: 'node spin', other: 'piscina calls' },
  {
    title: 'math.sqrt, sequential: Python vs pythonia',
    unit: 'per second',
    ours: 'python calls',
    other: 'pythonia calls',
  },
  { title: 'the same with spin: 200', unit: 'per second', ours: 'python spin', other: 'pythonia calls' },
  {
    title: 'math.sqrt, all at once: Python vs pythonia',
    unit: 'per second',
    ours: 'python together',
    other: 'pythonia together',
  },
  {
    title: 'summing 32 MB in numpy vs a JSON round trip within Node.js',
    unit: 'ms',
    ours: 'array',
    other: 'json',
  },
  {
    title: 'a million rows to pandas and back: Table vs JSON',
    unit: 'ms',
    ours: 'table',
    other: 'table json',
  },
  {
    title: 'x * 2 through a durable queue: JetStream vs BullMQ',
    unit: 'per second',
    ours: 'queue',
    other: 'bullmq',
  },
  { title: 'interrupting an endless loop', unit: 'ms', ours: 'interrupt', other: '' },
]
