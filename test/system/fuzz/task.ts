/** The task of one fuzzer process, and the types of its results. */
export interface Task {
  /** Hostile values in every position, random calls, every operation in every state; or the functions of `C`. */
  readonly plan: 'each' | 'random' | 'lifecycle' | 'raw'
  readonly seed: number
  /** The first case. The range ends before `last`, and advances by `stride`. */
  readonly first: number
  readonly last: number
  readonly stride: number
  readonly milliseconds: number
  /** Limits the work. `each` and `raw` try this many values in each position; `lifecycle` makes one in this many calls. */
  readonly some?: number
  /** A namespace, a class, `classes`, or a part of the names of operations. */
  readonly only?: string
  /** The file that records the current call. */
  readonly trace: string
}

export interface Finding {
  readonly plan: Task['plan']
  /** The index of the case, or -1 if it is unknown. */
  readonly index: number
  readonly complaint: string
}

/** How often each operation returned, and how often it threw. */
export interface Tally {
  calls: number
  cases: number
  /** The number of situations in the plan `lifecycle`. */
  situations: number
  readonly outcomes: Record<string, [number, number]>
}
