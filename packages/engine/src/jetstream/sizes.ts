// The numbers of items of batches, in a stream of their own. The record of a batch in the stream of results expires `keep` after its
// submission, but its tasks may wait for any time, and their results are kept for `keep` after that.

import type { Connection } from './connection.ts'
import type { Names } from './names.ts'

/** The oldest are forgotten beyond this: about 10,000 batches. */
const MOST_BYTES = 1_000_000

export class Sizes {
  readonly #connection: Connection
  readonly #names: Names
  readonly #replicas: number
  #exists: Promise<boolean> | undefined

  constructor(connection: Connection, names: Names, replicas: number) {
    this.#connection = connection
    this.#names = names
    this.#replicas = replicas
  }

  /** @param count null while its items are being submitted */
  async set(batch: string, count: number | null, signal: AbortSignal): Promise<void> {
    this.#exists ??= this.#create()
    if (!(await this.#exists)) return
    const { client } = this.#connection
    await this.#connection.persist(
      () => client.publish(this.#names.size(batch), JSON.stringify(count)),
      signal,
    )
  }

  /** An account that may not have a third stream still has a queue, whose batches are then known for `keep` after their submission. */
  async #create(): Promise<boolean> {
    const { streams } = this.#connection.manager
    const name = this.#names.sizes
    const limits = { max_msgs_per_subject: 1, max_bytes: MOST_BYTES, num_replicas: this.#replicas }
    return streams
      .info(name)
      .catch(() => streams.add({ name, subjects: [this.#names.size('*')], ...limits }))
      .then(
        () => true,
        (error: Error) => {
          process.emitWarning(
            `The stream ${name} could not be created (${error.message}), so results(id) finds a batch only for keep after its submission`,
          )
          return false
        },
      )
  }
}
