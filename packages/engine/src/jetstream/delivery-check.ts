// Warns if a reader waits for a task that no worker will receive. The replicas of a stream can differ, so the
// stream's leader may have a task that the consumer's leader lacks. A reader cannot repair that, because the
// sequence numbers of the two servers then differ, too.

import type { Store } from './store.ts'
import { QUIET_WAIT_MS, type Wait } from './waits.ts'

export class DeliveryCheck {
  readonly #store: Store
  #checkedAt = Number.NEGATIVE_INFINITY
  /** When a check first found the consumer idle; null if the last check did not. */
  #idleSince: number | null = null
  #wait: Wait | null = null

  constructor(store: Store) {
    this.#store = store
  }

  /**
   * Reports a wait if workers ask for tasks, but the consumer has none in two consecutive checks. Never rejects.
   *
   * @param isPending returns whether the reader still waits for the task that it has just found in the stream
   */
  async run(isPending: () => boolean): Promise<void> {
    const { connection, names, streams } = this.#store
    if (!streams.isReplicated || !isPending() || performance.now() - this.#checkedAt < QUIET_WAIT_MS) return
    this.#checkedAt = performance.now()

    // Ignore errors here: if the server is failing, the reader's other requests report it
    const info = await streams.consumer.getInfo().catch(() => null)
    if (info === null || !isPending()) return
    const isIdle = info.num_waiting > 0 && info.num_pending === 0 && info.num_ack_pending === 0
    const idleSince = this.#idleSince
    this.#idleSince = isIdle ? (idleSince ?? this.#checkedAt) : null
    if (!isIdle || idleSince === null) return

    this.#wait ??= connection.waits.begin(idleSince)
    this.#wait.report(
      `NATS has stored a task in ${names.taskStream}, but does not deliver it. The stream's replicas may differ. See "Clusters" in node_modules/@czmq/engine/docs/queues.md`,
    )
  }

  /** Ends the reported wait, as `Wait.end` does. */
  end(outcome: 'over' | 'abandoned'): void {
    this.#wait?.end(outcome)
    this.#wait = null
    this.#idleSince = null
  }
}
