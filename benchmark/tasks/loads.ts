// The tasks of each row, and the work that all contestants do for them.

import { hash } from 'node:crypto'

/** A task is an object, or bytes. */
export type Task = { readonly n: number; readonly waitMs?: number } | Uint8Array

/** The tasks of a row. */
export interface Load {
  /** The number of worker processes. */
  readonly workers: number
  /** How many `TaskWorker`s each of them has. The default is 1. */
  readonly sockets?: number
  /** Whether each task is awaited before the next. */
  readonly isSerial?: true
  /** Whether the tasks are bytes, of which only a few may be under way. */
  readonly isLarge?: true
  createTask(n: number): Task
}

export const LARGE_BYTES = 2 ** 20
export const UNEVEN_TASKS = 300
const large = Buffer.alloc(LARGE_BYTES, 1)
const pause = new Int32Array(new SharedArrayBuffer(4))

/** One task in 16 is long. */
export function chooseWaitMs(n: number): number {
  return hash('sha256', String(n), 'buffer').readUInt8() < 16 ? 250 : 4
}

export const LOADS = {
  tiny: { workers: 2, createTask: (n) => ({ n }) },
  crowd: { workers: 2, sockets: 100, createTask: (n) => ({ n }) },
  large: { workers: 2, isLarge: true, createTask: () => large },
  serial: { workers: 1, isSerial: true, createTask: (n) => ({ n }) },
  uneven: { workers: 4, createTask: (n) => ({ n, waitMs: chooseWaitMs(n) }) },
} satisfies Record<string, Load>

export type LoadName = keyof typeof LOADS

/** Returns the number that a task's result must have. */
export function expect(task: Task): number {
  return task instanceof Uint8Array ? task.length : task.n + 1
}

/** Blocks without using a core, so that four workers can run on two. */
export function work(task: Task): { n: number } {
  if ('waitMs' in task) Atomics.wait(pause, 0, 0, task.waitMs)
  return { n: expect(task) }
}
