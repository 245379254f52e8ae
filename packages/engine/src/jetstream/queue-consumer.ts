// Creates the consumer from which a queue's workers pull, and replaces it if it would skip tasks.
//
// A crash can make the server lose the end of the task stream, and reuse those sequence numbers. nats-server 2.9
// and 2.10 then leave the consumer ahead of the stream, where it skips new tasks.

import { setTimeout as delay } from 'node:timers/promises'
import type { ConsumerConfig, ConsumerInfo, StreamInfo } from '@nats-io/jetstream'
import type { Connection } from './connection.ts'
import { findOrCreate, toNanoseconds } from './creation.ts'
import type { QueueNames } from './names.ts'
import { DEFAULTS, type QueueOptions } from './options.ts'
import { ERROR_CODES, isForbidden, ServerError } from './server-errors.ts'

/** The server may refuse to create the consumer while another program deletes it. These are the delays until the next attempts. */
const CREATION_DELAYS_MS = [20, 100, 500]
const UNCHECKED = 'its consumer has not been checked'

export class QueueConsumer {
  /** The consumer's settings, as the server last reported them. */
  config: Pick<ConsumerConfig, 'ack_wait' | 'max_batch' | 'max_expires'>
  /** The sequence number up to which all tasks were acknowledged, when the consumer was last checked. */
  ackFloor = 0
  /** The reason why the consumer might skip new tasks, or null. */
  problem: string | null = UNCHECKED
  readonly #connection: Connection
  readonly #names: QueueNames
  readonly #getStreamInfo: () => Promise<StreamInfo>
  #hasWarnedOfSkips = false

  constructor(
    connection: Connection,
    names: QueueNames,
    options: QueueOptions,
    getStreamInfo: () => Promise<StreamInfo>,
  ) {
    this.#connection = connection
    this.#names = names
    this.#getStreamInfo = getStreamInfo
    this.config = { ack_wait: toNanoseconds(options.ackWait ?? DEFAULTS.ackWait) }
  }

  get ackWaitMs(): number {
    return (this.config.ack_wait ?? toNanoseconds(DEFAULTS.ackWait)) / 1_000_000
  }

  getInfo(): Promise<ConsumerInfo> {
    const { taskStream, consumer } = this.#names
    return this.#connection.callApi<ConsumerInfo>(`CONSUMER.INFO.${taskStream}.${consumer}`).then(checkInfo)
  }

  /** Creates the consumer if it is missing, or replaces it if it is ahead of the stream that `prepareStream` returns. */
  async prepare(prepareStream: () => Promise<StreamInfo>): Promise<void> {
    this.problem = UNCHECKED
    const stream = await prepareStream()
    const info = await this.#findOrCreate()
    this.problem = isAhead(info, stream) ? await this.#replaceIfAhead(info.config) : null
  }

  #getDefaults(): Partial<ConsumerConfig> {
    return {
      durable_name: this.#names.consumer,
      ack_policy: 'explicit',
      ack_wait: toNanoseconds(this.ackWaitMs),
      // Workers count attempts themselves, because not every delivery is an attempt
      max_deliver: -1,
      max_ack_pending: -1,
      max_waiting: 8192,
    }
  }

  async #findOrCreate(config = this.#getDefaults()): Promise<ConsumerInfo> {
    const create = () =>
      this.#connection.manager.consumers.add(this.#names.taskStream, config).then(checkInfo)
    for (let attempt = 0; ; attempt++) {
      try {
        const info = await findOrCreate(() => this.getInfo(), create)
        this.config = info.config
        this.ackFloor = info.ack_floor.stream_seq
        return info
      } catch (error) {
        if (attempt === CREATION_DELAYS_MS.length || (error as Error).name !== 'JetStreamApiError')
          throw error
        await delay(CREATION_DELAYS_MS[attempt])
      }
    }
  }

  /**
   * The stream keeps its tasks, and their records prevent a second run (see delivery.ts).
   *
   * @returns null, or why the consumer may still skip tasks, such as a missing permission or a race with another program
   */
  async #replaceIfAhead(config: ConsumerConfig): Promise<string | null> {
    const { taskStream, consumer } = this.#names
    try {
      // Read the consumer before the stream, because a task may be stored and delivered between the two requests
      if (!isAhead(await this.getInfo(), await this.#getStreamInfo())) return null
      await this.#connection.callApi(`CONSUMER.DELETE.${taskStream}.${consumer}`)
      await this.#findOrCreate(config)
      this.#warn('Its consumer was replaced. Run unfinished batches again, unless their map is running')
      return null
    } catch (error) {
      if (!isForbidden(error)) return `its consumer cannot be checked (${(error as Error).message})`
      const problem = `its consumer would skip new tasks, and this NATS user may not delete it. Allow this user to delete and create it, or run: nats consumer rm ${taskStream} ${consumer}`
      if (!this.#hasWarnedOfSkips) this.#warn(`Submissions wait, because ${problem}`)
      this.#hasWarnedOfSkips = true
      return problem
    }
  }

  #warn(advice: string): void {
    this.#connection.waits.warn(
      'CZMQ_ENGINE_QUEUE_LOST_STREAM',
      `has lost the end of the stream ${this.#names.taskStream}, as can happen if the server crashes. ${advice}`,
    )
  }
}

/** With replicas, the positions prove nothing: one server may deliver a task before the stream's leader counts it. */
function isAhead({ delivered }: ConsumerInfo, { config, state }: StreamInfo): boolean {
  return config.num_replicas === 1 && delivered.stream_seq > state.last_seq
}

/** While the server deletes a consumer, its response may contain neither the info nor an error. */
function checkInfo(info: ConsumerInfo): ConsumerInfo {
  if (info.config !== undefined) return info
  throw new ServerError({
    code: 404,
    err_code: ERROR_CODES.consumerNotFound,
    description: 'consumer not found',
  })
}
