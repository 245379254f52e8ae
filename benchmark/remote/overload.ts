import { setTimeout as sleep } from 'node:timers/promises'
import { type Client, WORK_TIME } from './contestant.ts'

/** Calls a second that the service can make, and how many times as many it is offered. */
export const CAPACITY: number = 1000 / WORK_TIME
export const FACTOR = 5
/** The deadline of each call in milliseconds. */
export const DEADLINE = 500

/** What an overloaded service has achieved, once its queue has filled. */
export interface Outcome {
  /** Calls a second that were answered within their deadline. */
  completed: number
  /** Its highest resident memory in bytes. */
  memory: number
}

/** Offers so many calls at a fixed rate, whatever becomes of them. Those of the first third are not counted. */
export async function overload(work: NonNullable<Client['work']>, count: number): Promise<Outcome> {
  await work(60_000)
  const rate = FACTOR * CAPACITY
  const start = performance.now()
  const [from, to] = [start + (1000 * count) / rate / 3, start + (1000 * count) / rate]
  let [completed, memory] = [0, 0]
  const answered = (bytes: number): void => {
    memory = Math.max(memory, bytes)
    if (performance.now() >= from && performance.now() <= to) completed++
  }
  for (let made = 0; made < count; await sleep(1))
    for (const due = Math.min(count, ((performance.now() - start) * rate) / 1000); made < due; made++)
      work(DEADLINE).then(answered, () => undefined)
  return { completed: (1000 * completed) / (to - from), memory }
}
