/** What one process is to do, and what it tells. */
export interface Task {
  /** Hostile values in every position, random calls, every operation in every state; or the functions of `C`. */
  readonly plan: 'each' | 'random' | 'lifecycle' | 'raw'
  readonly seed: number
  /** The first case, the one after the last, and how far from one to the next. */
  readonly first: number
  readonly last: number
  readonly stride: number
  readonly milliseconds: number
  /** Limits the work. `each` and `raw` try this many values in each position; `lifecycle` makes one in this many calls. */
  readonly some?: number
  /** A namespace, a class, `classes`, or a part of the names of operations. */
  readonly only?: string
  /** The file that says what is being called. */
  readonly trace: string
}

export interface Finding {
  readonly plan: Task['plan']
  /** The case; -1 when that cannot be told. */
  readonly index: number
  readonly complaint: string
}

/** How often each operation answered, and threw. */
export interface Tally {
  calls: number
  cases: number
  /** Of the plan `lifecycle`. */
  situations: number
  readonly outcomes: Record<string, [number, number]>
}
