// Reads and writes the messages of a queue's two main streams: unfinished tasks, and their results.

import type { Connection } from './connection.ts'
import { parseSubject, type QueueNames } from './names.ts'
import type { QueueOptions } from './options.ts'
import { QueueStreams } from './queue-streams.ts'
import { ERROR_CODES, getErrorCode, isNotFound, Unavailable } from './server-errors.ts'

/** An upper estimate of the bytes that a stored record takes beyond its subject and data. */
const RECORD_OVERHEAD_BYTES = 100

/** A stored message. */
export interface StoredMessage {
  seq: number
  data: Buffer
}

/** The task of one item. */
export interface NewTask {
  batch: string
  index: number
  payload: Uint8Array
  /** The sequence number of the item's earlier task, if that has failed. */
  failedTask?: number | undefined
}

export class Store {
  readonly connection: Connection
  readonly names: QueueNames
  readonly streams: QueueStreams

  constructor(connection: Connection, names: QueueNames, options: QueueOptions) {
    this.connection = connection
    this.names = names
    this.streams = new QueueStreams(connection, names, options)
    // Errors are ignored here, because a request that needs a missing stream tries again
    connection.on('reconnect', () => void this.streams.restore().catch(() => {}))
  }

  /**
   * Adds a task, unless its subject already has one. Duplicates are detected by subject, because the subject
   * has a message for exactly as long as the task exists. The `Nats-Msg-Id` header is unsuitable: NATS
   * remembers it for only two minutes, and in that time would drop a deliberate resubmission.
   *
   * @returns the sequence number of the task's message, or null if a worker holds a task with the same
   *   subject but a different function or item
   */
  async submit({ batch, index, payload, failedTask }: NewTask, signal: AbortSignal): Promise<number | null> {
    for (let isFirst = true; ; isFirst = false) {
      const seq = await this.put(this.names.taskSubject(batch, index), payload, 0, signal)
      if (seq !== null) return seq
      const waiting = await this.getTask(batch, index, signal)
      if (waiting === null) continue
      // The failed task's acknowledgement is still on its way, or was lost
      if (waiting.seq === failedTask && isFirst) await this.#removeTasks([waiting.seq], signal)
      else if (waiting.data.equals(payload)) return waiting.seq
      else if ((await this.withdraw([waiting.seq], signal)) === 0) return null
    }
  }

  /**
   * Removes the tasks that have not been delivered to a worker yet.
   *
   * @returns the number of tasks removed
   */
  async withdraw(tasks: readonly number[], signal: AbortSignal): Promise<number> {
    const { taskStream, consumer } = this.names
    const { delivered } = await this.connection.retry(
      () =>
        this.connection.manager.consumers.info(taskStream, consumer).catch((error) => this.#restore(error)),
      signal,
    )
    return this.#removeTasks(
      tasks.filter((seq) => seq > delivered.stream_seq),
      signal,
    )
  }

  async #removeTasks(tasks: readonly number[], signal: AbortSignal): Promise<number> {
    const { streams } = this.connection.manager
    const remove = (seq: number) =>
      this.connection.retry(() => streams.deleteMessage(this.names.taskStream, seq, false), signal)
    // Ignore failures, because a worker may have just finished some of these tasks
    const outcomes = await Promise.allSettled(tasks.map(remove))
    return outcomes.filter(({ status }) => status === 'fulfilled').length
  }

  /** Returns an item's unfinished task. */
  getTask(batch: string, index: number, signal: AbortSignal): Promise<StoredMessage | null> {
    return this.getLast(this.names.taskStream, this.names.taskSubject(batch, index), signal)
  }

  /** Returns the stored record of an item's task. */
  getRecord(batch: string, index: number, signal: AbortSignal): Promise<StoredMessage | null> {
    return this.getLast(this.names.resultStream, this.names.resultSubject(batch, index), signal)
  }

  getLast(stream: string, subject: string, signal: AbortSignal): Promise<StoredMessage | null> {
    return this.#get(stream, { last_by_subj: subject }, signal)
  }

  async hasTasks(batch: string, signal: AbortSignal): Promise<boolean> {
    const query = { seq: 1, next_by_subj: this.names.taskSubject(batch, '*') }
    return (await this.#get(this.names.taskStream, query, signal)) !== null
  }

  async hasRecords(batch: string, signal: AbortSignal): Promise<boolean> {
    const query = { seq: 1, next_by_subj: this.names.resultSubject(batch, '*') }
    return (await this.#get(this.names.resultStream, query, signal)) !== null
  }

  /** Returns whether the result stream's `maxBytes` leaves no room for a record of this size. */
  async isTooFullFor(batch: string, bytes: number, signal: AbortSignal): Promise<boolean> {
    const { streams } = this.connection.manager
    const { config, state } = await this.connection.retry(
      () => streams.info(this.names.resultStream).catch((error) => this.#restore(error, 'results')),
      signal,
    )
    const needed = bytes + this.names.resultSubject(batch, '*').length + RECORD_OVERHEAD_BYTES
    return config.max_bytes > 0 && state.bytes + needed >= config.max_bytes
  }

  async #get(stream: string, query: object, signal: AbortSignal): Promise<StoredMessage | null> {
    type Response = { message: { seq: number; data?: string } }
    const request = () =>
      this.connection.requester.request<Response>(`$JS.API.STREAM.MSG.GET.${stream}`, JSON.stringify(query))
    try {
      const { seq, data = '' } = (await this.connection.retry(request, signal)).message
      return { seq, data: Buffer.from(data, 'base64') }
    } catch (error) {
      if (getErrorCode(error) === ERROR_CODES.messageNotFound || isNotFound(error)) return null
      throw error
    }
  }

  /**
   * Stores a message in the task or result stream.
   *
   * @param expected the sequence number of the message to replace; 0 if there must be none, null to skip the
   *   check
   * @returns the new sequence number, or null if the subject's last message is not the expected one
   */
  async put(
    subject: string,
    data: Uint8Array | string,
    expected: number | null,
    signal: AbortSignal,
  ): Promise<number | null> {
    const headers = expected === null ? undefined : this.connection.createHeaders()
    headers?.append('Nats-Expected-Last-Subject-Sequence', String(expected))
    const request = () =>
      this.connection.requester
        .request<{ seq: number }>(subject, data, headers)
        .catch((error) => this.#restore(error, this.names.isTaskSubject(subject) ? 'tasks' : 'results'))
    try {
      return (await this.connection.retry(request, signal)).seq
    } catch (error) {
      if (getErrorCode(error) === ERROR_CODES.wrongLastSequence) return null
      throw error
    }
  }

  /** Rethrows a request's error. If a stream may be missing, restores it first, so that a retry succeeds. */
  async #restore(error: unknown, stream: 'tasks' | 'results' = 'tasks'): Promise<never> {
    // A write to a missing stream times out if a reader subscribes to its subject
    if (!(error instanceof Unavailable) && !isNotFound(error)) throw error
    await (stream === 'tasks' ? this.streams.restore() : this.streams.restoreResults())
    throw new Unavailable((error as Error).message)
  }

  /**
   * Calls the listener whenever a worker sends a record of the batch. The server may still refuse the record,
   * and records that are sent while the connection is down are missed.
   */
  async watch(
    batch: string,
    listener: (index: number, data: Uint8Array) => void,
    signal: AbortSignal,
  ): Promise<void> {
    const { nats } = this.connection
    if (nats.isClosed()) await this.connection.throwClosed()
    signal.throwIfAborted()
    const subscription = nats.subscribe(this.names.resultSubject(batch, '*'), {
      callback: (error, message) => {
        if (error === null) listener(parseSubject(message.subject).index, message.data)
      },
    })
    signal.addEventListener('abort', () => subscription.unsubscribe(), { once: true })
    await this.connection.retry(() => nats.flush(), signal)
  }
}
