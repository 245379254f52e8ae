// One delivery of a task to a worker: whether it is to run here, and what is stored about it. A worker records that a task begins, in the
// place of its result. So attempts are counted exactly: a delivery is not always one, because a worker that stops gives its tasks back. The
// record also shows when a message is delivered twice, as nats-server 2.9 does after a worker was killed.

import type { JsMsg } from '@nats-io/jetstream'
import { placeOf } from './names.ts'
import {
  type Failure,
  fingerprintOf,
  packBegun,
  packFailure,
  packValue,
  type TaskBody,
  type TaskRecord,
  unpackRecord,
  unpackTask,
  type WorkerName,
} from './payload.ts'
import type { Store } from './store.ts'

/**
 * What is to be done with a delivery: `run` the task; nothing, because it is `done`, or because another worker has it (`taken`);
 * or give up, because all attempts are `spent`.
 */
export type Decision = 'run' | 'done' | 'taken' | 'spent'

const UNREADABLE: TaskBody = {
  name: 'a task',
  language: undefined,
  definition: { kind: 'source', code: '' },
  retries: 0,
  timeout: null,
  item: 'null',
  frames: [],
  args: { args: '[]', frames: [] },
}

/** A task runs alone after so many attempts. Not after one, or each crash of a machine would make other workers run its tasks one by one. */
const SUSPECT_ATTEMPTS = 2

export class Turn {
  readonly task: TaskBody
  /** Why its message could not be read, or null. */
  readonly unreadable: string | null = null
  readonly index: number
  /** How often the task has begun, this time included. */
  attempts = 0
  /** Where it began last. */
  place = ''
  readonly #store: Store
  readonly #message: JsMsg
  readonly #worker: WorkerName
  readonly #subject: string
  /** The number of the record that the next one replaces. */
  #record = 0

  constructor(store: Store, message: JsMsg, worker: WorkerName) {
    const { batch, index } = placeOf(message.subject)
    this.#store = store
    this.#message = message
    this.#worker = worker
    this.#subject = store.names.result(batch, index)
    try {
      this.task = unpackTask(message.data)
    } catch (error) {
      this.task = UNREADABLE
      this.unreadable = `The worker ${worker.place} cannot read this task: ${(error as Error).message}`
    }
    this.index = index
  }

  /** The name of the task in errors. */
  get name(): string {
    return `${this.task.name} of item ${this.index}`
  }

  /**
   * Whether the task has lost its worker too often, so that it must run alone. Either it kills workers, or it has run beside a task
   * that does.
   */
  async isSuspect(signal: AbortSignal): Promise<boolean> {
    const { seq, info } = this.#message
    if (info.deliveryCount === 1) return false
    const stored = await this.#store.lastResult(this.#subject, signal)
    const record = stored && unpackRecord(stored.data)
    if (record?.state !== 'begun' || record.task !== seq) return false
    const { attempts, delivery } = record.begun
    const { retries } = this.task
    const wasLost = delivery > 0 && delivery < info.deliveryCount
    return wasLost && attempts >= Math.min(SUSPECT_ATTEMPTS, retries) && attempts <= retries
  }

  /** Records that the task begins here. Nearly always there is no other record. */
  async begin(signal: AbortSignal): Promise<Decision> {
    while (!(await this.#note(this.attempts + 1, signal))) {
      const decision = this.#judge(await this.#read(signal))
      if (decision !== null) return decision
    }
    this.attempts++
    return 'run'
  }

  /** @returns null if the task may begin */
  #judge(record: TaskRecord | null): Decision | null {
    this.attempts = 0
    if (record?.state === 'value') return 'done'
    if (record?.task !== this.#message.seq) return null
    if (record.state === 'failed') return 'done'
    const { attempts, delivery, worker } = record.begun
    const { deliveryCount } = this.#message.info
    this.attempts = attempts
    this.place = worker.place
    // The response to this worker's own record was lost
    if (worker.id === this.#worker.id && delivery === deliveryCount) return 'run'
    // Servers deliver a message twice at times, also when they have been killed
    if (delivery >= deliveryCount) return 'taken'
    return attempts > this.task.retries ? 'spent' : null
  }

  async #read(signal: AbortSignal): Promise<TaskRecord | null> {
    const stored = await this.#store.lastResult(this.#subject, signal)
    this.#record = stored?.seq ?? 0
    return stored === null ? null : unpackRecord(stored.data)
  }

  async #note(
    attempts: number,
    signal: AbortSignal,
    delivery = this.#message.info.deliveryCount,
  ): Promise<boolean> {
    const data = packBegun(this.#message.seq, { attempts, delivery, worker: this.#worker })
    const record = await this.#store.put(this.#subject, data, this.#record, signal)
    if (record !== null) this.#record = record
    return record !== null
  }

  /**
   * Stores the result, unless another worker was faster. Only then the task is done.
   *
   * @param check throws if the message is too large
   */
  async succeed(
    result: readonly Buffer[],
    check: (data: Uint8Array) => void,
    signal: AbortSignal,
  ): Promise<void> {
    const data = packValue(this.#message.seq, fingerprintOf(this.#message.data), result)
    check(data)
    await this.#finish(data, signal)
  }

  async fail(failure: Failure, signal: AbortSignal): Promise<void> {
    await this.#finish(packFailure(this.#message.seq, failure, this.#store.connection.largest), signal)
  }

  async #finish(data: Uint8Array, signal: AbortSignal): Promise<void> {
    while ((await this.#store.put(this.#subject, data, this.#record, signal)) === null)
      if (this.#judge(await this.#read(signal)) === 'done') break
    this.drop()
  }

  /** It has a result, so it leaves the queue. */
  drop(): void {
    this.#message.ack()
  }

  /** Returns the task to the queue at once, without this attempt unless it counts. */
  async giveBack(counts: boolean, signal: AbortSignal): Promise<void> {
    const attempts = counts ? this.attempts : Math.max(0, this.attempts - 1)
    // Delivery 0: nobody has it
    if (this.attempts > 0) await this.#note(attempts, signal, 0).catch(() => false)
    this.#message.nak()
  }
}
