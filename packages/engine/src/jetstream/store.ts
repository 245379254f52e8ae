// Accesses a queue's two main streams: unfinished tasks, and their results.

import { setTimeout as delay } from 'node:timers/promises'
import type { Consumer, StreamConfig } from '@nats-io/jetstream'
import type { Connection } from './connection.ts'
import { parseSubject, type QueueNames } from './names.ts'
import { DEFAULTS, type QueueOptions } from './options.ts'
import { BatchSizes } from './sizes.ts'

const ERROR_CODES = {
  consumerNotFound: 10014,
  streamNotFound: 10059,
  wrongLastSequence: 10071,
  maxBytesRequired: 10113,
}

/** The interval for polling whether all items of a batch have been submitted. */
const COUNT_POLL_MS = 500

/** A stored message. */
export interface StoredMessage {
  seq: number
  data: Uint8Array
}

export class Store {
  readonly connection: Connection
  readonly names: QueueNames
  /** The settings that the task and result streams share. */
  readonly #limits: Partial<StreamConfig>
  readonly #sizes: BatchSizes

  constructor(
    connection: Connection,
    names: QueueNames,
    { replicas = DEFAULTS.replicas, maxBytes }: QueueOptions,
  ) {
    this.connection = connection
    this.names = names
    // A full stream refuses new messages, and never drops tasks or results
    this.#limits = { num_replicas: replicas, ...(maxBytes && { max_bytes: maxBytes, discard: 'new' }) }
    this.#sizes = new BatchSizes(connection, names, replicas)
  }

  /** Creates the task stream and its consumer if they are missing. Existing ones keep their configuration. */
  async prepare({ ackWait = DEFAULTS.ackWait }: QueueOptions): Promise<void> {
    const { streams, consumers } = this.connection.manager
    const { taskStream: tasks, taskSubjects, consumer } = this.names
    await findOrCreate(
      () => streams.info(tasks),
      () =>
        streams.add({
          name: tasks,
          subjects: [taskSubjects],
          retention: 'workqueue',
          ...this.#limits,
        }),
    )
    await findOrCreate(
      () => consumers.info(tasks, consumer),
      () =>
        consumers.add(tasks, {
          durable_name: consumer,
          ack_policy: 'explicit',
          ack_wait: toNanoseconds(ackWait),
          // Workers count attempts themselves, because not every delivery is an attempt
          max_deliver: -1,
          max_ack_pending: -1,
          max_waiting: 8192,
        }),
    )
  }

  /** Ensures that the result stream exists, and keeps results for at least `keep` milliseconds. */
  async prepareResults(keep: number): Promise<void> {
    const { streams } = this.connection.manager
    const { resultStream: results, resultSubjects } = this.names
    const { config } = await findOrCreate(
      () => streams.info(results),
      () =>
        streams.add({
          name: results,
          subjects: resultSubjects,
          max_age: toNanoseconds(keep),
          max_msgs_per_subject: 1,
          ...this.#limits,
        }),
    )
    if (config.max_age !== 0 && config.max_age < toNanoseconds(keep))
      await streams.update(results, { max_age: toNanoseconds(keep) })
  }

  getConsumer(): Promise<Consumer> {
    return this.connection.client.consumers.get(this.names.taskStream, this.names.consumer)
  }

  /**
   * Adds a task, unless its subject already has one. Duplicates are detected by subject, because the subject
   * has a message for exactly as long as the task exists. The `Nats-Msg-Id` header is unsuitable: NATS
   * remembers it for only two minutes, and in that time would drop a deliberate resubmission.
   *
   * @returns the sequence number of the task's message, or null if a worker holds a task with the same
   *   subject but a different function or item
   */
  async submit(
    batch: string,
    index: number,
    payload: Uint8Array,
    signal: AbortSignal,
  ): Promise<number | null> {
    const subject = this.names.taskSubject(batch, index)
    for (;;) {
      const seq = await this.put(subject, payload, 0, signal)
      if (seq !== null) return seq
      const waiting = await this.#getLastMessage(this.names.taskStream, subject, signal)
      if (waiting === null) continue
      if (Buffer.compare(waiting.data, payload) === 0) return waiting.seq
      if ((await this.withdraw([waiting.seq], signal)) === 0) return null
    }
  }

  /**
   * Removes the tasks that have not been delivered to a worker yet.
   *
   * @returns the number of tasks removed
   */
  async withdraw(tasks: readonly number[], signal: AbortSignal): Promise<number> {
    const { manager } = this.connection
    const { delivered } = await this.connection.retry(
      () => manager.consumers.info(this.names.taskStream, this.names.consumer),
      signal,
    )
    const waiting = tasks.filter((seq) => seq > delivered.stream_seq)
    const remove = (seq: number) =>
      this.connection.retry(() => manager.streams.deleteMessage(this.names.taskStream, seq, false), signal)
    // Ignore failures, because a worker may have just finished some of these tasks
    await Promise.allSettled(waiting.map(remove))
    return waiting.length
  }

  /** Returns the stored record of a task. */
  getRecord(batch: string, index: number, signal: AbortSignal): Promise<StoredMessage | null> {
    return this.getLastResult(this.names.resultSubject(batch, index), signal)
  }

  getLastResult(subject: string, signal: AbortSignal): Promise<StoredMessage | null> {
    return this.#getLastMessage(this.names.resultStream, subject, signal)
  }

  /** Returns whether any task of a batch has a record. */
  hasRecords(batch: string, signal: AbortSignal): Promise<boolean> {
    return this.#hasMessage(this.names.resultStream, this.names.resultSubject(batch, '*'), signal)
  }

  /** Returns whether an item still has a task or a record. `*` matches any item. */
  async isKnown(batch: string, index: number | '*', signal: AbortSignal): Promise<boolean> {
    const { taskStream: tasks, resultStream: results } = this.names
    // Check tasks first, because a task is removed only after its result is stored
    return (
      (await this.#hasMessage(tasks, this.names.taskSubject(batch, index), signal)) ||
      this.#hasMessage(results, this.names.resultSubject(batch, index), signal)
    )
  }

  async #hasMessage(stream: string, subject: string, signal: AbortSignal): Promise<boolean> {
    const { streams } = this.connection.manager
    const query = { seq: 1, next_by_subj: subject }
    return (await this.connection.retry(() => streams.getMessage(stream, query), signal)) !== null
  }

  /** Returns the item count of a batch whose record has expired, if any of its tasks or results remain. */
  async getExpiredCount(batch: string, signal: AbortSignal): Promise<number | undefined> {
    const stored = await this.#getLastMessage(this.names.sizeStream, this.names.sizeSubject(batch), signal)
    if (stored === null || !(await this.isKnown(batch, '*', signal))) return undefined
    return (JSON.parse(String(Buffer.from(stored.data))) as number | null) ?? undefined
  }

  /**
   * Returns the item count of a batch: null while items are being submitted, and undefined if the batch does
   * not exist.
   */
  async getCount(batch: string, signal: AbortSignal): Promise<number | null | undefined> {
    const stored = await this.#getLastMessage(this.names.resultStream, this.names.batchSubject(batch), signal)
    return stored === null ? undefined : (JSON.parse(String(Buffer.from(stored.data))) as number | null)
  }

  /** Like `getCount`, but waits until all items have been submitted. */
  async awaitCount(batch: string, signal: AbortSignal): Promise<number | undefined> {
    for (;;) {
      const count = await this.getCount(batch, signal)
      if (count !== null) return count
      await delay(COUNT_POLL_MS, undefined, { signal })
    }
  }

  /** Registers a batch before its items are submitted. */
  async announce(batch: string, signal: AbortSignal): Promise<void> {
    const isNew = (await this.put(this.names.batchSubject(batch), Buffer.from('null'), 0, signal)) !== null
    if (isNew) await this.#sizes.set(batch, null, signal)
  }

  async setCount(batch: string, count: number, signal: AbortSignal): Promise<void> {
    await this.put(this.names.batchSubject(batch), Buffer.from(JSON.stringify(count)), null, signal)
    await this.#sizes.set(batch, count, signal)
  }

  /**
   * Stores a message.
   *
   * @param expected the sequence number of the message to replace; 0 if there must be none, null to skip the
   *   check
   * @returns the new sequence number, or null if the subject's last message is not the expected one
   */
  async put(
    subject: string,
    data: Uint8Array,
    expected: number | null,
    signal: AbortSignal,
  ): Promise<number | null> {
    const options = expected === null ? {} : { expect: { lastSubjectSequence: expected } }
    try {
      const { client } = this.connection
      return (await this.connection.retry(() => client.publish(subject, data, options), signal)).seq
    } catch (error) {
      if (getErrorCode(error) === ERROR_CODES.wrongLastSequence) return null
      throw error
    }
  }

  /**
   * Calls the listener for each new record of a batch. Records stored while the connection is down are
   * missed.
   */
  async watch(batch: string, listener: (index: number, data: Uint8Array) => void): Promise<() => void> {
    const { nats } = this.connection
    const subscription = nats.subscribe(this.names.resultSubject(batch, '*'), {
      callback: (error, { subject, data }) => {
        if (error === null) listener(parseSubject(subject).index, data)
      },
    })
    await this.connection.retry(() => nats.flush())
    return () => subscription.unsubscribe()
  }

  async #getLastMessage(stream: string, subject: string, signal: AbortSignal): Promise<StoredMessage | null> {
    const { streams } = this.connection.manager
    try {
      return await this.connection.retry(() => streams.getMessage(stream, { last_by_subj: subject }), signal)
    } catch (error) {
      if (getErrorCode(error) === ERROR_CODES.streamNotFound) return null
      throw error
    }
  }
}

async function findOrCreate<T>(find: () => Promise<T>, create: () => Promise<T>): Promise<T> {
  try {
    return await find()
  } catch (error) {
    const code = getErrorCode(error)
    if (code !== ERROR_CODES.streamNotFound && code !== ERROR_CODES.consumerNotFound) throw error
  }
  // Another program may be creating it concurrently, with different options
  return create().catch((error) =>
    find().catch(() => {
      if (getErrorCode(error) !== ERROR_CODES.maxBytesRequired) throw error
      throw new Error('This NATS account requires a size limit for each stream. Set the maxBytes option', {
        cause: error,
      })
    }),
  )
}

function getErrorCode(error: unknown): unknown {
  return (error as { code?: unknown }).code
}

function toNanoseconds(milliseconds: number): number {
  return milliseconds * 1_000_000
}
