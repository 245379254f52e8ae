import { setTimeout as delay } from 'node:timers/promises'
import type { Items } from '../schedule/source.ts'
import { checkSameItem, unpackRecord } from './payload.ts'
import type { Store } from './store.ts'

/** The delay before retrying a submission while a worker holds an earlier task for the same item. */
export const RESUBMIT_DELAY_MS = 250
/** The maximum number of submissions in flight. */
const MAX_IN_FLIGHT = 256

export interface Submission {
  store: Store
  /** The batch's id, encoded for use in a NATS subject. */
  batch: string
  items: Items
  pack(index: number, item: unknown): Uint8Array
  signal: AbortSignal
}

/**
 * Submits a task for each item that has no result yet.
 *
 * @returns the number of items
 */
export async function submitAll({ store, batch, items, pack, signal }: Submission): Promise<number> {
  const hasRecords = await store.hasRecords(batch, signal)
  const active = new Set<Promise<void>>()
  const failures: unknown[] = []
  const submit = async (index: number, payload: Uint8Array) => {
    for (;;) {
      const stored = hasRecords ? await store.getRecord(batch, index, signal) : null
      const record = stored && unpackRecord(stored.data)
      if (record?.state === 'value') return checkSameItem(index, payload, record.item)
      if ((await store.submit(batch, index, payload, signal)) !== null) return
      await delay(RESUBMIT_DELAY_MS, undefined, { signal })
    }
  }
  let count = 0
  for await (const item of items) {
    const index = count++
    const one = submit(index, pack(index, item))
      .catch((error) => failures.push(error))
      .then(() => void active.delete(one))
    active.add(one)
    if (active.size === MAX_IN_FLIGHT) await Promise.race(active)
    if (failures.length > 0) break
  }
  await Promise.all(active)
  if (failures.length > 0) throw failures[0]
  await store.setCount(batch, count, signal)
  return count
}
