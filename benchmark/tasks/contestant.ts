import type { Load, Task } from './loads.ts'

/** The side of a contestant that has the tasks. */
export interface Source {
  /** What its workers need to reach it. */
  readonly address: string
  /** Runs all tasks, and resolves to the sum of their results. */
  map(tasks: Task[]): Promise<number>
  /** Runs one task. The default is a `map` of it. */
  run?(task: Task): Promise<number>
}

/** A way to run tasks. Each loads only its own library. */
export interface Contestant {
  /** `server` is the port of Redis, if the contestant needs it. */
  open(load: Load, server: string): Promise<Source>
  /** Connects a worker, which then serves until its process is killed. A contestant with threads has none. */
  serve?(load: Load, address: string): Promise<void>
}

export interface Result {
  readonly n: number
}
