// Stores the item count of each batch in a separate NATS stream. The result stream also holds the count, but
// that copy expires `keep` ms after submission. The count is needed for longer, because tasks may wait
// indefinitely, and each result is kept for `keep` ms after its task finishes.

import type { Connection } from './connection.ts'
import type { QueueNames } from './names.ts'
import { describeTemporary, ERROR_CODES, getErrorCode } from './server-errors.ts'

/**
 * The size limit of the stream, enough for about 10,000 batches. Beyond it, the oldest counts are dropped.
 */
const MAX_STREAM_BYTES = 1_000_000

export class BatchSizes {
  readonly #connection: Connection
  readonly #names: QueueNames
  readonly #replicas: number
  #exists: Promise<boolean> | undefined

  constructor(connection: Connection, names: QueueNames, replicas: number) {
    this.#connection = connection
    this.#names = names
    this.#replicas = replicas
  }

  /**
   * Stores the item count of a batch, or the marker of its cancellation (see batches.ts).
   *
   * @param value null while the items are being submitted
   */
  async set(key: string, value: number | object | null, signal: AbortSignal): Promise<void> {
    const store = async () => {
      this.#exists ??= this.#create()
      if (await this.#exists)
        await this.#connection.requester.request(this.#names.sizeSubject(key), JSON.stringify(value))
    }
    // Check the stream again after a failure, because the server may have lost it
    const forgetStream = (error: unknown) => {
      this.#exists = undefined
      throw error
    }
    await this.#connection.retry(() => store().catch(forgetStream), signal)
  }

  /**
   * Creates the stream. Resolves to false if the account does not allow a third stream. The queue then still
   * works, but can find a batch only within `keep` ms of its submission.
   */
  async #create(): Promise<boolean> {
    const { streams } = this.#connection.manager
    const name = this.#names.sizeStream
    const limits = { max_msgs_per_subject: 1, max_bytes: MAX_STREAM_BYTES, num_replicas: this.#replicas }
    return this.#connection
      .callApi(`STREAM.INFO.${name}`)
      .catch(() => streams.add({ name, subjects: [this.#names.sizeSubject('*')], ...limits }))
      .then(
        () => true,
        (error: Error) => {
          const code = getErrorCode(error)
          if (
            describeTemporary(error) !== null &&
            (code === undefined || code === ERROR_CODES.clusterUnavailable)
          )
            throw error
          process.emitWarning(
            `The stream ${name} could not be created (${error.message}), so results(id) cannot find a batch that was submitted longer ago than the keep option. For later batches, let the NATS account create that stream, and open the queue again`,
            { code: 'CZMQ_ENGINE_QUEUE_SIZES' },
          )
          return false
        },
      )
  }
}
