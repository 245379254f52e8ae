// The streams of a queue: tasks that wait or run, and what has become of them.

import { setTimeout as delay } from 'node:timers/promises'
import type { Consumer, StreamConfig } from '@nats-io/jetstream'
import type { Connection } from './connection.ts'
import { type Names, placeOf } from './names.ts'
import { DEFAULTS, type QueueOptions } from './options.ts'
import { Sizes } from './sizes.ts'

const CODES = {
  consumerNotFound: 10014,
  streamNotFound: 10059,
  wrongLastSequence: 10071,
  maxBytesRequired: 10113,
}

/** Milliseconds between two looks whether all items of a batch are submitted. */
const COUNT_AGAIN = 500

/** A stored message. */
export interface Stored {
  seq: number
  data: Uint8Array
}

export class Store {
  readonly connection: Connection
  readonly names: Names
  /** What both of the main streams are created with. */
  readonly #limits: Partial<StreamConfig>
  readonly #sizes: Sizes

  constructor(
    connection: Connection,
    names: Names,
    { replicas = DEFAULTS.replicas, maxBytes }: QueueOptions,
  ) {
    this.connection = connection
    this.names = names
    // A full stream refuses new messages, and never drops tasks or results
    this.#limits = { num_replicas: replicas, ...(maxBytes && { max_bytes: maxBytes, discard: 'new' }) }
    this.#sizes = new Sizes(connection, names, replicas)
  }

  /** Creates what is missing. Existing streams and consumers stay as they are, whoever has configured them. */
  async prepare({ ackWait = DEFAULTS.ackWait }: QueueOptions): Promise<void> {
    const { streams, consumers } = this.connection.manager
    const { tasks, taskSubjects, consumer } = this.names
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
          ack_wait: nanoseconds(ackWait),
          // Workers count attempts, because a delivery need not be one
          max_deliver: -1,
          max_ack_pending: -1,
          max_waiting: 8192,
        }),
    )
  }

  /** Makes room for results that are kept for so many milliseconds. */
  async prepareResults(keep: number): Promise<void> {
    const { streams } = this.connection.manager
    const { results, resultSubjects } = this.names
    const { config } = await findOrCreate(
      () => streams.info(results),
      () =>
        streams.add({
          name: results,
          subjects: resultSubjects,
          max_age: nanoseconds(keep),
          max_msgs_per_subject: 1,
          ...this.#limits,
        }),
    )
    if (config.max_age !== 0 && config.max_age < nanoseconds(keep))
      await streams.update(results, { max_age: nanoseconds(keep) })
  }

  consumer(): Promise<Consumer> {
    return this.connection.client.consumers.get(this.names.tasks, this.names.consumer)
  }

  /**
   * Adds a task, unless there is one with the same name. NATS recognises duplicates by `Nats-Msg-Id` for two minutes only, and would
   * drop a task that is submitted again on purpose; the subject is there as long as the task is.
   *
   * @returns the sequence number of the task's message, or null if a worker has the task with another function or item
   */
  async submit(
    batch: string,
    index: number,
    payload: Uint8Array,
    signal: AbortSignal,
  ): Promise<number | null> {
    const subject = this.names.task(batch, index)
    for (;;) {
      const seq = await this.put(subject, payload, 0, signal)
      if (seq !== null) return seq
      const waiting = await this.#last(this.names.tasks, subject, signal)
      if (waiting === null) continue
      if (Buffer.compare(waiting.data, payload) === 0) return waiting.seq
      if ((await this.withdraw([waiting.seq], signal)) === 0) return null
    }
  }

  /**
   * Removes tasks that no worker has got yet.
   *
   * @returns how many were removed
   */
  async withdraw(tasks: readonly number[], signal: AbortSignal): Promise<number> {
    const { manager } = this.connection
    const { delivered } = await this.connection.persist(
      () => manager.consumers.info(this.names.tasks, this.names.consumer),
      signal,
    )
    const waiting = tasks.filter((seq) => seq > delivered.stream_seq)
    const remove = (seq: number) =>
      this.connection.persist(() => manager.streams.deleteMessage(this.names.tasks, seq, false), signal)
    // A worker may have finished some of them just now
    await Promise.allSettled(waiting.map(remove))
    return waiting.length
  }

  /** What is stored about a task. */
  record(batch: string, index: number, signal: AbortSignal): Promise<Stored | null> {
    return this.lastResult(this.names.result(batch, index), signal)
  }

  lastResult(subject: string, signal: AbortSignal): Promise<Stored | null> {
    return this.#last(this.names.results, subject, signal)
  }

  /** Whether there is a record of any task of a batch. */
  hasRecords(batch: string, signal: AbortSignal): Promise<boolean> {
    return this.#has(this.names.results, this.names.result(batch, '*'), signal)
  }

  /** Whether an item, or with `*` any item, still has a task or a record. */
  async isKnown(batch: string, index: number | '*', signal: AbortSignal): Promise<boolean> {
    const { tasks, results } = this.names
    // In this order, because a task is removed after its result is stored
    return (
      (await this.#has(tasks, this.names.task(batch, index), signal)) ||
      this.#has(results, this.names.result(batch, index), signal)
    )
  }

  async #has(stream: string, subject: string, signal: AbortSignal): Promise<boolean> {
    const { streams } = this.connection.manager
    const query = { seq: 1, next_by_subj: subject }
    return (await this.connection.persist(() => streams.getMessage(stream, query), signal)) !== null
  }

  /** The number of items of a batch whose record has expired, if any of its tasks or results is left. */
  async lateCount(batch: string, signal: AbortSignal): Promise<number | undefined> {
    const stored = await this.#last(this.names.sizes, this.names.size(batch), signal)
    if (stored === null || !(await this.isKnown(batch, '*', signal))) return undefined
    return (JSON.parse(String(Buffer.from(stored.data))) as number | null) ?? undefined
  }

  /** The number of items of a batch: null while they are being submitted, and undefined if there is no such batch. */
  async count(batch: string, signal: AbortSignal): Promise<number | null | undefined> {
    const stored = await this.#last(this.names.results, this.names.batch(batch), signal)
    return stored === null ? undefined : (JSON.parse(String(Buffer.from(stored.data))) as number | null)
  }

  /** The same, once all items are submitted. */
  async awaitCount(batch: string, signal: AbortSignal): Promise<number | undefined> {
    for (;;) {
      const count = await this.count(batch, signal)
      if (count !== null) return count
      await delay(COUNT_AGAIN, undefined, { signal })
    }
  }

  /** Makes a batch known whose items are about to be submitted. */
  async announce(batch: string, signal: AbortSignal): Promise<void> {
    const isNew = (await this.put(this.names.batch(batch), Buffer.from('null'), 0, signal)) !== null
    if (isNew) await this.#sizes.set(batch, null, signal)
  }

  async setCount(batch: string, count: number, signal: AbortSignal): Promise<void> {
    await this.put(this.names.batch(batch), Buffer.from(JSON.stringify(count)), null, signal)
    await this.#sizes.set(batch, count, signal)
  }

  /**
   * Stores a message.
   *
   * @param expected the number of the message that it replaces, 0 if there must be none, null for any
   * @returns its number, or null if there is another message than expected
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
      return (await this.connection.persist(() => client.publish(subject, data, options), signal)).seq
    } catch (error) {
      if (codeOf(error) === CODES.wrongLastSequence) return null
      throw error
    }
  }

  /** Calls the listener with each record of a batch that is stored from now on, as long as the connection holds. */
  async watch(batch: string, listener: (index: number, data: Uint8Array) => void): Promise<() => void> {
    const { nats } = this.connection
    const subscription = nats.subscribe(this.names.result(batch, '*'), {
      callback: (error, { subject, data }) => {
        if (error === null) listener(placeOf(subject).index, data)
      },
    })
    await this.connection.persist(() => nats.flush())
    return () => subscription.unsubscribe()
  }

  async #last(stream: string, subject: string, signal: AbortSignal): Promise<Stored | null> {
    const { streams } = this.connection.manager
    try {
      return await this.connection.persist(
        () => streams.getMessage(stream, { last_by_subj: subject }),
        signal,
      )
    } catch (error) {
      if (codeOf(error) === CODES.streamNotFound) return null
      throw error
    }
  }
}

async function findOrCreate<T>(find: () => Promise<T>, create: () => Promise<T>): Promise<T> {
  try {
    return await find()
  } catch (error) {
    const code = codeOf(error)
    if (code !== CODES.streamNotFound && code !== CODES.consumerNotFound) throw error
  }
  // Another program may create it at the same time, with other options
  return create().catch((error) =>
    find().catch(() => {
      if (codeOf(error) !== CODES.maxBytesRequired) throw error
      throw new Error('This NATS account requires a size for each stream. Set the option maxBytes', {
        cause: error,
      })
    }),
  )
}

function codeOf(error: unknown): unknown {
  return (error as { code?: unknown }).code
}

function nanoseconds(milliseconds: number): number {
  return milliseconds * 1_000_000
}
