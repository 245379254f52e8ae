// Stores the item count of each batch in a separate NATS stream. The result stream also holds the count, but
// that copy expires `keep` ms after submission. The count is needed for longer, because tasks may wait
// indefinitely, and each result is kept for `keep` ms after its task finishes.

import type { Connection } from './connection.ts'
import type { QueueNames } from './names.ts'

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

  /** @param count the number of items, or null while they are being submitted */
  async set(batch: string, count: number | null, signal: AbortSignal): Promise<void> {
    this.#exists ??= this.#create()
    if (!(await this.#exists)) return
    const { client } = this.#connection
    await this.#connection.retry(
      () => client.publish(this.#names.sizeSubject(batch), JSON.stringify(count)),
      signal,
    )
  }

  /**
   * Creates the stream. Resolves to false if the account does not allow a third stream. The queue then still
   * works, but can find a batch only within `keep` ms of its submission.
   */
  async #create(): Promise<boolean> {
    const { streams } = this.#connection.manager
    const name = this.#names.sizeStream
    const limits = { max_msgs_per_subject: 1, max_bytes: MAX_STREAM_BYTES, num_replicas: this.#replicas }
    return streams
      .info(name)
      .catch(() => streams.add({ name, subjects: [this.#names.sizeSubject('*')], ...limits }))
      .then(
        () => true,
        (error: Error) => {
          process.emitWarning(
            `The stream ${name} could not be created (${error.message}), so results(id) cannot find a batch that was submitted longer ago than the keep option`,
          )
          return false
        },
      )
  }
}
