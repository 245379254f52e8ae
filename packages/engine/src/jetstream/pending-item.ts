// The state of an item that has no result yet.

import type { TaskRecord } from './payload.ts'
import type { WrittenItem } from './withdrawal.ts'

export type FinalRecord = Exclude<TaskRecord, { state: 'begun' }>

export interface PendingItem extends WrittenItem {
  /** The task's message; null if this program only reads results. */
  readonly payload: Uint8Array | null
  /** The sequence number of the task's message; 0 until it is known. */
  task: number
  /**
   * Whether the subscription has reported that a worker published this item's outcome. The outcome still
   * has to be read from the stream.
   */
  isAnnounced: boolean
  /**
   * The size of the item's latest record, whether it was seen by the subscription or read from the stream.
   */
  recordBytes: number
  /** Whether the last record that was read is a start record. */
  isRunning: boolean
  /** The time at which a poll first found the task running, or 0. */
  runningSince: number
  /** The sequence number of a failed task that a later task has replaced, or 0. */
  replacedTask: number
  /** Resolves when the item's last scheduled step (a submission, read or check) ends. Steps run in order. */
  step: Promise<void>
  stepCount: number
}

const DONE = Promise.resolve()

export function createPendingItem(batch: string, index: number, payload: Uint8Array | null): PendingItem {
  return {
    batch,
    index,
    payload,
    task: 0,
    isAnnounced: false,
    recordBytes: 0,
    isRunning: false,
    runningSince: 0,
    replacedTask: 0,
    step: DONE,
    stepCount: 0,
    isWanted: true,
    lastWrite: null,
    ownTask: 0,
    isUncertain: false,
  }
}

export function isNewFailure(record: TaskRecord | null, { replacedTask }: PendingItem): boolean {
  return record?.state === 'failed' && record.task !== replacedTask
}

/**
 * Returns the record if it settles the item, and null if it does not. A successful result always settles the
 * item. A failure does so only if it comes from the task whose sequence number is `task`.
 */
export function toOutcome(record: TaskRecord | null, task: number | undefined): FinalRecord | null {
  if (record === null || record.state === 'begun') return null
  return record.state === 'value' || record.task === task ? record : null
}
