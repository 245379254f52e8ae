// Reads and writes the messages of a queue's two main streams: unfinished tasks, and their results.

import type { ConsumerInfo } from '@nats-io/jetstream'
import type { Connection } from './connection.ts'
import type { QueueNames } from './names.ts'
import type { QueueOptions } from './options.ts'
import { type TaskRecord, unpackRecord } from './payload.ts'
import { QueueStreams } from './queue-streams.ts'
import type { RequestOptions } from './requester.ts'
import {
  CONNECTION_CHANGED,
  ERROR_CODES,
  getErrorCode,
  isForbidden,
  isNotFound,
  STREAM_FULL,
  Unavailable,
} from './server-errors.ts'
import { TaskRoom } from './task-room.ts'

/** The storage that a message needs besides its subject and data: 34 bytes of framing, plus its headers. */
const [TASK_OVERHEAD_BYTES, RECORD_OVERHEAD_BYTES] = [86, 100]
/** A record up to this size does not wait for the byte budget. */
const SMALL_RECORD_BYTES = 512

/** A stored message. */
export interface StoredMessage {
  seq: number
  data: Buffer
  /** The headers, in base64. */
  hdrs: string
}

/** Returns the sequence number of the message that this one has replaced, or 0 if none is known. */
export function getReplacedSequence({ hdrs }: StoredMessage): number {
  return Number(/^Nats-Expected-Last-Subject-Sequence: *(\d+)/m.exec(atob(hdrs))?.[1] ?? 0)
}

export interface SubjectCount {
  count: number
  /** The sequence number of the stream's last message at the time of counting. */
  lastSequence: number
}

/** Identifies an item by its batch and its index in that batch. */
export interface ItemKey {
  readonly batch: string
  readonly index: number
}

/** Tracks the writes of one item's task to the server, so that the run can withdraw the task later. */
export interface TaskWrites {
  /**
   * Whether the run still wants the task to be stored. If false, writes that have not been sent are
   * cancelled.
   */
  isWanted: boolean
  /** Settles when the last write has ended. */
  lastWrite: Promise<unknown> | null
  /** The sequence number of the task that this run has stored, or 0. */
  ownTask: number
  /** Whether a write got no response, so that the server may have stored the task. */
  isUncertain: boolean
}

/** The task of one item. */
export interface NewTask {
  batch: string
  index: number
  payload: Uint8Array
  /** The sequence number of an earlier, failed task for the same item, which the new task replaces. */
  failedTask?: number | undefined
  writes?: TaskWrites
}

export class Store {
  readonly connection: Connection
  readonly names: QueueNames
  readonly streams: QueueStreams
  /** Whether the most recently read result was small, whichever batch it belonged to. */
  hasSmallResults = false
  /** The number of readers that are polling for results. */
  pollerCount = 0
  /** The `performance.now()` until which workers read no cancellation marker (see cancellation.ts). */
  skipsMarkersUntil = 0
  readonly #expectNone: RequestOptions['headers']
  readonly #room = new TaskRoom(() => this.streams.getInfo(this.names.taskStream))

  constructor(connection: Connection, names: QueueNames, options: QueueOptions) {
    this.connection = connection
    this.names = names
    this.#expectNone = connection.expectSequence(0)
    this.streams = new QueueStreams(connection, names, options)
    // Ignore errors. If a stream is still missing, the next request that needs it tries to create it again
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
  async submit(task: NewTask, signal: AbortSignal): Promise<number | null> {
    const { batch, index, payload, failedTask, writes } = task
    for (let isFirst = true; ; isFirst = false) {
      const seq = await this.#putTask(task, signal)
      if (seq !== null) return seq
      const waiting = await this.getTask(batch, index, signal)
      if (waiting === null) continue
      // Remove a task that has ended. A failed task can still be queued if its acknowledgement was delayed or lost
      if (isFirst && (waiting.seq === failedTask || (await this.#wasAcknowledged(waiting.seq, signal))))
        await this.removeTask(waiting.seq, signal)
      else if (waiting.data.equals(payload)) {
        if (writes?.isUncertain) writes.ownTask = waiting.seq
        return waiting.seq
      } else {
        const { delivered } = await this.getConsumerInfo(signal)
        if (waiting.seq <= delivered.stream_seq || !(await this.removeTask(waiting.seq, signal))) return null
      }
    }
  }

  /** After a crash of nats-server 2.9, acknowledged tasks can reappear, but are never delivered. */
  async #wasAcknowledged(task: number, signal: AbortSignal): Promise<boolean> {
    // The known floor saves the request for other tasks, but is too high if the stream was created again since
    return (
      task <= this.streams.consumer.ackFloor &&
      task <= (await this.getConsumerInfo(signal)).ack_floor.stream_seq
    )
  }

  /**
   * Stores a task. Resolves to its sequence number, or to null if the item already has a task in the stream.
   */
  #putTask(task: NewTask, signal: AbortSignal): Promise<number | null> {
    const { batch, index, payload, writes } = task
    const subject = this.names.taskSubject(batch, index)
    const isWanted = () => !signal.aborted && writes?.isWanted !== false
    const options = { headers: this.#expect(0), flow: `submit ${batch}`, bytes: payload.length, isWanted }
    const write = (): Promise<{ seq: number }> => {
      if (!this.streams.acceptsTasks) return this.streams.awaitConsumer().then(write)
      const written = this.connection.requester.request<{ seq: number }>(subject, payload, options)
      if (writes !== undefined) trackWrite(writes, written)
      return written
    }
    if (!this.streams.mayDropTasks) return this.#write('tasks', write, signal)
    let mayExist = true
    const writeIfRoom = async () => {
      const response = await this.#room.use(subject.length + payload.length + TASK_OVERHEAD_BYTES, () => {
        mayExist = true
        return write()
      })
      if (response !== null) return response
      if (mayExist && (await this.hasTask(task, signal))) return { seq: null }
      mayExist = false
      throw new Unavailable(STREAM_FULL)
    }
    return this.#write('tasks', writeIfRoom, signal)
  }

  getConsumerInfo(signal: AbortSignal): Promise<ConsumerInfo> {
    return this.connection.retry(
      () => this.streams.consumer.getInfo().catch((error) => this.#restore(error)),
      signal,
    )
  }

  /**
   * Deletes a task from the stream. Resolves to false if the deletion fails, for example because a worker has
   * just finished the task.
   */
  removeTask(seq: number, signal: AbortSignal): Promise<boolean> {
    const remove = () =>
      this.connection.callApi(`STREAM.MSG.DELETE.${this.names.taskStream}`, { seq, no_erase: true })
    return this.connection.retry(remove, signal).then(
      () => true,
      () => false,
    )
  }

  /** Returns whether an item has an unfinished task, without downloading the task. */
  async hasTask({ batch, index }: ItemKey, signal: AbortSignal): Promise<boolean> {
    return (await this.#count(this.names.taskStream, this.names.taskSubject(batch, index), signal)).count > 0
  }

  countRecords(batch: string, signal: AbortSignal): Promise<SubjectCount> {
    return this.#count(this.names.resultStream, this.names.resultSubject(batch, '*'), signal)
  }

  /**
   * Counts subjects by asking for a page beyond the end of their list. The list itself can exceed
   * `max_payload`, which makes a leaf node drop its connection.
   */
  async #count(stream: string, subjects_filter: string, signal: AbortSignal): Promise<SubjectCount> {
    const getPage = () =>
      this.streams.getInfo(stream, { subjects_filter, offset: 2 ** 31 - 1 }).catch(ignoreNotFound)
    const page = await this.connection.retry(getPage, signal)
    return { count: page?.total ?? 0, lastSequence: page?.state.last_seq ?? 0 }
  }

  /** Returns an item's unfinished task. */
  getTask(batch: string, index: number, signal: AbortSignal): Promise<StoredMessage | null> {
    const query = { last_by_subj: this.names.taskSubject(batch, index) }
    return this.#get(this.names.taskStream, query, { flow: `tasks ${batch}`, signal })
  }

  /**
   * Returns the stored record of an item's task.
   *
   * @param bytes the record's size, if it is known
   */
  getRecord({ batch, index }: ItemKey, signal: AbortSignal, bytes?: number): Promise<StoredMessage | null> {
    const query = { last_by_subj: this.names.resultSubject(batch, index) }
    return this.#get(this.names.resultStream, query, { flow: `records ${batch}`, bytes, signal })
  }

  async readRecord(item: ItemKey, signal: AbortSignal): Promise<TaskRecord | null> {
    const stored = await this.getRecord(item, signal)
    return stored && unpackRecord(stored.data)
  }

  /** Returns a subject's last message. Bypasses the byte budget, so use it only for small messages. */
  getLast(stream: string, subject: string, signal: AbortSignal): Promise<StoredMessage | null> {
    return this.#get(stream, { last_by_subj: subject }, { signal })
  }

  async hasTasks(batch: string, signal: AbortSignal): Promise<boolean> {
    return (await this.getNextTask(batch, 1, signal)) !== null
  }

  /** Returns the batch's first task whose sequence number is at least `seq`. */
  getNextTask(batch: string, seq: number, signal: AbortSignal): Promise<StoredMessage | null> {
    const query = { seq, next_by_subj: this.names.taskSubject(batch, '*') }
    return this.#get(this.names.taskStream, query, { flow: `tasks ${batch}`, signal })
  }

  async hasRecords(batch: string, signal: AbortSignal): Promise<boolean> {
    const query = { seq: 1, next_by_subj: this.names.resultSubject(batch, '*') }
    return (await this.#get(this.names.resultStream, query, { flow: `records ${batch}`, signal })) !== null
  }

  /** Returns how large a new record may be without exceeding the result stream's `maxBytes`. */
  async getRecordRoom(batch: string): Promise<number> {
    if (!this.streams.mayLimitResults) return Number.POSITIVE_INFINITY
    const { config, state } = await this.streams.getInfo(this.names.resultStream).catch((error: Error) => {
      if (isForbidden(error)) this.streams.mayLimitResults = false
      throw error
    })
    this.streams.mayLimitResults = config.max_bytes > 0
    const overhead = this.names.resultSubject(batch, '*').length + RECORD_OVERHEAD_BYTES
    return config.max_bytes > 0 ? config.max_bytes - state.bytes - overhead : Number.POSITIVE_INFINITY
  }

  async #get(
    stream: string,
    query: object,
    { flow, bytes, signal }: RequestOptions & { signal: AbortSignal },
  ): Promise<StoredMessage | null> {
    type Response = { message: { seq: number; data?: string; hdrs?: string } }
    const options = { flow, bytes, isWanted: () => !signal.aborted }
    const request = () =>
      this.connection.requester.request<Response>(
        `$JS.API.STREAM.MSG.GET.${stream}`,
        JSON.stringify(query),
        options,
      )
    try {
      const { seq, data = '', hdrs = '' } = (await this.connection.retry(request, signal)).message
      return { seq, data: Buffer.from(data, 'base64'), hdrs }
    } catch (error) {
      return ignoreNotFound(error)
    }
  }

  /**
   * Stores a message in the result stream.
   *
   * @param expected the sequence number of the message to replace; 0 if there must be none, null to skip the
   *   check
   * @returns the new sequence number, or null if the subject's last message is not the expected one
   */
  put(
    subject: string,
    data: Uint8Array | string,
    expected: number | null,
    signal: AbortSignal,
  ): Promise<number | null> {
    const options = {
      headers: expected === null ? undefined : this.#expect(expected),
      flow: data.length > SMALL_RECORD_BYTES ? 'results' : undefined,
      bytes: data.length,
      isWanted: () => !signal.aborted,
    }
    return this.#write('results', () => this.connection.requester.request(subject, data, options), signal)
  }

  #expect(lastSequence: number): RequestOptions['headers'] {
    return lastSequence === 0 ? this.#expectNone : this.connection.expectSequence(lastSequence)
  }

  async #write(
    stream: 'tasks' | 'results',
    write: () => Promise<{ seq: number | null }>,
    signal: AbortSignal,
  ): Promise<number | null> {
    const request = () => write().catch((error) => this.#restore(error, stream))
    try {
      return (await this.connection.retry(request, signal)).seq
    } catch (error) {
      if (getErrorCode(error) === ERROR_CODES.wrongLastSequence) return null
      throw error
    }
  }

  /** Rethrows a request's error. If a stream may be missing, restores it first, so that a retry succeeds. */
  async #restore(error: unknown, stream: 'tasks' | 'results' = 'tasks'): Promise<never> {
    if (error === CONNECTION_CHANGED || (error as Error).message === STREAM_FULL) throw error
    // Restore the streams after a timeout (`Unavailable`) too. A write to a missing stream normally fails
    // with "no responders", but it times out instead if a reader is subscribed to the subject
    if (!(error instanceof Unavailable) && !isNotFound(error)) throw error
    await (stream === 'tasks' ? this.streams.restore() : this.streams.restoreResults())
    throw new Unavailable((error as Error).message)
  }
}

function trackWrite(writes: TaskWrites, written: Promise<{ seq: number }>): void {
  writes.lastWrite = written.then(
    ({ seq }) => {
      writes.ownTask = seq
    },
    (error) => {
      writes.isUncertain ||= error instanceof Unavailable
    },
  )
}

function ignoreNotFound(error: unknown): null {
  if (getErrorCode(error) === ERROR_CODES.messageNotFound || isNotFound(error)) return null
  throw error
}
