// The rows of the engine benchmark. Each compares the medians of two measurements from the same run.

export interface Row {
  readonly title: string
  readonly unit: 'a second' | 'ms'
  /** The name of the engines' measurement, which is compared with the one named in `other`. */
  readonly ours: string
  readonly other: string
}

export const ROWS: readonly Row[] = [
  {
    title: 'x * 2, a message an item: Node.js, piscina',
    unit: 'a second',
    ours: 'node runs',
    other: 'piscina',
  },
  {
    title: 'the same in Python, ProcessPoolExecutor',
    unit: 'a second',
    ours: 'python runs',
    other: 'executor',
  },
  { title: 'map(x * 2): Node.js, joblib', unit: 'a second', ours: 'node map', other: 'joblib' },
  { title: 'map(x * 2): Python, joblib', unit: 'a second', ours: 'python map', other: 'joblib' },
  {
    title: 'x * 2, one after the other: Node.js, piscina',
    unit: 'a second',
    ours: 'node calls',
    other: 'piscina calls',
  },
  { title: 'the same with spin: 200', unit: 'a second', ours: 'node spin', other: 'piscina calls' },
  {
    title: 'math.sqrt in Python, one after the other, pythonia',
    unit: 'a second',
    ours: 'python calls',
    other: 'pythonia calls',
  },
  { title: 'the same with spin: 200', unit: 'a second', ours: 'python spin', other: 'pythonia calls' },
  {
    title: 'math.sqrt in Python, all at once, pythonia',
    unit: 'a second',
    ours: 'python together',
    other: 'pythonia together',
  },
  {
    title: '32 MB to numpy and their sum, JSON in Node.js alone',
    unit: 'ms',
    ours: 'array',
    other: 'json',
  },
  {
    title: 'a table of a million rows to pandas and back, JSON',
    unit: 'ms',
    ours: 'table',
    other: 'table json',
  },
  { title: 'an endless loop is interrupted', unit: 'ms', ours: 'interrupt', other: '' },
]
