import { setTimeout as sleep } from 'node:timers/promises'
import { type Client, WORK_TIME_MS } from './contestant.ts'

/** The calls per second that the service can handle. */
export const CAPACITY_PER_SECOND: number = 1000 / WORK_TIME_MS
export const OVERLOAD_FACTOR = 5
/** The deadline of each call. */
export const DEADLINE_MS = 500

/** The results of an overloaded service, measured after its queue has filled. */
export interface Outcome {
  /** The calls per second that completed within their deadline. */
  completed: number
  /** The service's peak resident memory in bytes. */
  memory: number
}

/**
 * Makes `count` calls at a fixed rate, without waiting for replies. The first third of the time is not
 * measured.
 */
export async function measureOverload(work: NonNullable<Client['work']>, count: number): Promise<Outcome> {
  await work(60_000)
  const rate = OVERLOAD_FACTOR * CAPACITY_PER_SECOND
  const start = performance.now()
  const [from, to] = [start + (1000 * count) / rate / 3, start + (1000 * count) / rate]
  let [completed, memory] = [0, 0]
  const onReply = (bytes: number): void => {
    memory = Math.max(memory, bytes)
    if (performance.now() >= from && performance.now() <= to) completed++
  }
  for (let made = 0; made < count; await sleep(1))
    for (const due = Math.min(count, ((performance.now() - start) * rate) / 1000); made < due; made++)
      work(DEADLINE_MS).then(onReply, () => undefined)
  return { completed: (1000 * completed) / (to - from), memory }
}
