// Removes all tasks of a batch, one by one. The server's own purge of some subjects harms the other batches:
// nats-server 2.9.10 never delivers their waiting tasks, and 2.15.1 ignores the return of their earlier tasks.

import type { StreamInfo } from '@nats-io/jetstream'
import type { Store } from './store.ts'

/** The number of parts of the stream that are searched for tasks at the same time. */
const CONCURRENT_RANGES = 32

interface Purge {
  store: Store
  batch: string
  signal: AbortSignal
}

/** Removes the batch's tasks from the task stream, whose info is given, and returns their number. */
export async function purgeTasks(purge: Purge, { state }: StreamInfo): Promise<number> {
  const first = await purge.store.getNextTask(purge.batch, 1, purge.signal)
  if (first === null) return 0
  const length = Math.ceil((state.last_seq + 1 - first.seq) / CONCURRENT_RANGES)
  const counts: Promise<number>[] = []
  for (let start = first.seq; start <= state.last_seq; start += length)
    counts.push(deleteRange(purge, start, start + length))
  return (await Promise.all(counts)).reduce((sum, count) => sum + count, 0)
}

async function deleteRange({ store, batch, signal }: Purge, start: number, end: number): Promise<number> {
  const { connection, names } = store
  let count = 0
  for (let task = await store.getNextTask(batch, start, signal); task !== null && task.seq < end; ) {
    const { seq } = task
    const request = () => connection.callApi(`STREAM.MSG.DELETE.${names.taskStream}`, { seq, no_erase: true })
    const [deletion] = await Promise.allSettled([connection.retry(request, signal)])
    const isDeleted = deletion.status === 'fulfilled'
    task = await store.getNextTask(batch, isDeleted ? seq + 1 : seq, signal)
    if (isDeleted) count++
    // A deletion also fails if a worker has just finished the task
    else if (task?.seq === seq) throw deletion.reason
  }
  return count
}
