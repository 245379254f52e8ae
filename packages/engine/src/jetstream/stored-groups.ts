// Finds the outcome of an item in the result of its group (see group-format.ts). A group's result never changes
// once it is stored, so it is cached.

import { setTimeout as delay } from 'node:timers/promises'
import { BoundedMap } from '../../../shared/src/bounded-map.ts'
import { canBeGrouped, GROUP_ITEMS, packClaim, splitGroup, toGroupIndex } from './group-format.ts'
import { unpackRecord } from './payload.ts'
import type { FinalRecord } from './pending-item.ts'
import { isForbidden } from './server-errors.ts'
import type { ItemKey, Store, StoredMessage } from './store.ts'
import { describeEarlierTask, EARLIER_TASK_POLL_MS } from './waits.ts'
import { isUnstarted } from './withdrawal.ts'

/** Items are looked up nearly in order, so the groups of two default windows are enough. */
const MAX_CACHED_GROUPS = 32

type Lookup = Promise<readonly FinalRecord[]>
/** Resolves to null if the group is running, so that the attempt must be repeated. */
type Attempt = (group: ItemKey) => Promise<readonly FinalRecord[] | null>

/** Each method resolves to the item's record if its group has run it, and otherwise to undefined. */
export class StoredGroups {
  readonly #store: Store
  readonly #batch: string
  readonly #onRecord: (index: number, stored: StoredMessage) => void
  readonly #peeks = new BoundedMap<number, Lookup>(MAX_CACHED_GROUPS)
  readonly #claims = new BoundedMap<number, Lookup>(MAX_CACHED_GROUPS)
  /** The calls of `waitFor` that are in progress. */
  readonly #waits = new Map<number, Lookup>()
  /** False once the server has refused a claim. An account may let only its workers write records. */
  #mayWriteRecords = true

  /** @param onRecord called for each record that `peek` reads */
  constructor(
    store: Store,
    batch: string,
    onRecord: (index: number, stored: StoredMessage) => void = () => {},
  ) {
    this.#store = store
    this.#batch = batch
    this.#onRecord = onRecord
  }

  /** Reads the item's group once, and so can miss a result that is stored later. */
  peek(item: number, signal: AbortSignal): Promise<FinalRecord | undefined> {
    return this.#find(item, this.#peeks, async (group) => {
      const stored = await this.#store.getRecord(group, signal)
      if (stored !== null) this.#onRecord(group.index, stored)
      return splitGroup(stored && unpackRecord(stored.data))
    })
  }

  /** Reads the item's group again, and waits for as long as the group has a task but no outcome. */
  async waitFor(item: number, signal: AbortSignal): Promise<FinalRecord | undefined> {
    try {
      return await this.#find(item, this.#waits, async (group) => {
        // In the reverse order, both reads could miss a group that finishes between them
        const hasTask = await this.#store.hasTask(group, signal)
        const record = await this.#store.readRecord(group, signal)
        return hasTask && (record === null || record.state === 'begun') ? null : splitGroup(record)
      })
    } finally {
      this.#waits.delete(toGroupIndex(item))
    }
  }

  /**
   * Makes sure that no group will run the item from now on, so that the item can have a task of its own. Waits for
   * a group that is running, and replaces any other unfinished group with a claim.
   */
  claim(item: number, signal: AbortSignal): Promise<FinalRecord | undefined> {
    return this.#find(item, this.#claims, (group) => this.#tryClaim(group, signal))
  }

  async #tryClaim(group: ItemKey, signal: AbortSignal): Promise<readonly FinalRecord[] | null> {
    const store = this.#store
    const [task, stored] = await Promise.all([
      store.getTask(group.batch, group.index, signal),
      store.getRecord(group, signal),
    ])
    const record = stored && unpackRecord(stored.data)
    if (record?.state === 'value') return splitGroup(record)
    const isRunning = task !== null && record?.state === 'begun' && !isUnstarted(record, task.seq)
    if (isRunning) return null

    const claim = packClaim(task?.seq ?? record?.task ?? 0)
    const isUnchanged = await this.#write(group, { claim, replaced: stored?.seq ?? 0 }, signal)
    if (!isUnchanged) return this.#tryClaim(group, signal)

    if (task !== null) await store.removeTask(task.seq, signal)
    // Without a claim, the group may have finished since it was read
    return this.#mayWriteRecords ? [] : splitGroup(await store.readRecord(group, signal))
  }

  /** Stores a claim if this NATS user may. Resolves to false if the group's record has changed. */
  async #write(
    { batch, index }: ItemKey,
    { claim, replaced }: { claim: Buffer; replaced: number },
    signal: AbortSignal,
  ): Promise<boolean> {
    if (!this.#mayWriteRecords) return true
    const subject = this.#store.names.resultSubject(batch, index)
    try {
      return (await this.#store.put(subject, claim, replaced, signal)) !== null
    } catch (error) {
      if (!isForbidden(error)) throw error
      this.#mayWriteRecords = false
      return true
    }
  }

  async #find(
    item: number,
    lookups: Map<number, Lookup>,
    attempt: Attempt,
  ): Promise<FinalRecord | undefined> {
    if (!canBeGrouped(item)) return undefined
    const records = await lookups.getOrInsertComputed(toGroupIndex(item), (index) =>
      this.#repeat(attempt, { batch: this.#batch, index }),
    )
    return records[item % GROUP_ITEMS]
  }

  async #repeat(attempt: Attempt, group: ItemKey): Lookup {
    const wait = this.#store.connection.waits.begin()
    try {
      for (; ; await delay(EARLIER_TASK_POLL_MS)) {
        const records = await attempt(group)
        if (records !== null) {
          wait.end('over')
          return records
        }
        wait.report(describeEarlierTask(group.batch))
      }
    } finally {
      wait.end('abandoned')
    }
  }
}
