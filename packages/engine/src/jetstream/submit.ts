import { setTimeout as delay } from 'node:timers/promises'
import type { Items } from '../schedule/source.ts'
import { checkSameItem, type TaskRecord, unpackRecord } from './payload.ts'
import type { NewTask, Store } from './store.ts'
import type { Wait } from './waits.ts'

/** The delay before retrying a submission while a worker holds an earlier task for the same item. */
const RESUBMIT_DELAY_MS = 250
/** The maximum number of submissions in flight. */
const MAX_IN_FLIGHT = 256

export type ValueRecord = TaskRecord & { state: 'value' }

/**
 * Submits an item's task, unless the item has a result. The task replaces one that has failed.
 *
 * @param record the item's stored record, if any
 * @returns the task's sequence number, or the result
 */
export async function submitItem(
  store: Store,
  task: NewTask,
  record: TaskRecord | null,
  signal: AbortSignal,
): Promise<number | ValueRecord> {
  let wait: Wait | undefined
  try {
    for (let known = record; ; known = await readRecord(store, task, signal)) {
      const newTask = known?.state === 'failed' ? { ...task, failedTask: known.task } : task
      const outcome = known?.state === 'value' ? known : await store.submit(newTask, signal)
      if (outcome !== null) {
        wait?.end('over')
        return outcome
      }
      wait ??= store.connection.waits.begin()
      wait.report(`a worker has yet to finish a task from an earlier run of the batch ${task.batch}`)
      // Without the signal, which would get a listener for each item
      await delay(RESUBMIT_DELAY_MS)
    }
  } finally {
    wait?.end('abandoned')
  }
}

async function readRecord(
  store: Store,
  { batch, index }: { batch: string; index: number },
  signal: AbortSignal,
): Promise<TaskRecord | null> {
  const stored = await store.getRecord(batch, index, signal)
  return stored && unpackRecord(stored.data)
}

export interface Submission {
  store: Store
  /** The batch's id, encoded for use in a NATS subject. */
  batch: string
  items: Items
  pack(index: number, item: unknown): Uint8Array
  /** Called with the number of items taken so far, if the submission fails. */
  onStopped(count: number): void
  signal: AbortSignal
}

/**
 * Submits a task for each item that has no result yet.
 *
 * @returns the number of items
 */
export async function submitAll({
  store,
  batch,
  items,
  pack,
  onStopped,
  signal,
}: Submission): Promise<number> {
  const failures: unknown[] = []
  let [count, inFlight] = [0, 0]
  let wake = () => {}
  const waitForFewer = async (limit: number) => {
    while (inFlight >= limit)
      await new Promise<void>((resolve) => {
        wake = resolve
      })
  }
  const submit = async (task: NewTask, hasRecords: boolean) => {
    const record = hasRecords ? await readRecord(store, task, signal) : null
    const outcome = await submitItem(store, task, record, signal)
    if (typeof outcome !== 'number') checkSameItem(task.index, task.payload, outcome.item)
  }
  try {
    const hasRecords = await store.hasRecords(batch, signal)
    for await (const item of items) {
      const task = { batch, index: count, payload: pack(count, item) }
      count++
      inFlight++
      void submit(task, hasRecords)
        .catch((error) => failures.push(error))
        .then(() => {
          inFlight--
          wake()
        })
      if (inFlight === MAX_IN_FLIGHT) await waitForFewer(MAX_IN_FLIGHT)
      if (failures.length > 0) break
    }
    await waitForFewer(1)
    if (failures.length > 0) throw failures[0]
    return count
  } catch (error) {
    onStopped(count)
    throw error
  }
}
