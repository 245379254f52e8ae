// Reads the marker that `cancel` stores for a batch (see batches.ts).

import type { StreamState } from '@nats-io/jetstream'
import { CONNECTION_CHANGED, isForbidden, Unavailable } from './server-errors.ts'
import type { Store } from './store.ts'

/** How long workers read no marker after a request for one got no response. */
const UNAVAILABLE_PAUSE_MS = 60_000

/** The last message of the task stream when a batch was cancelled. */
type Marker = Pick<StreamState, 'last_seq' | 'last_ts'>

/** The key cannot be that of another batch, because `!` is escaped in batch ids. */
export function toCancellationKey(batch: string): string {
  return `${batch}!cancelled`
}

/** Makes one request for the marker. Rejects if the batch has none. */
async function readMarker({ connection, names }: Store, batch: string): Promise<Marker & { seq: number }> {
  const { message } = await connection.callApi<{ message: { seq: number; data: string } }>(
    `STREAM.MSG.GET.${names.sizeStream}`,
    { last_by_subj: names.sizeSubject(toCancellationKey(batch)) },
  )
  return { ...(JSON.parse(atob(message.data)) as Marker), seq: message.seq }
}

/**
 * Returns whether the batch was cancelled after the task with this sequence number had been stored. Rejects
 * if the batch has no marker, or if a request fails.
 */
async function wasCancelled(store: Store, batch: string, task: number): Promise<boolean> {
  const { last_seq, last_ts } = await readMarker(store, batch)
  if (task > last_seq) return false
  // Sequence numbers start again if the stream is lost
  const { created } = await store.streams.getInfo(store.names.taskStream)
  return Date.parse(created) <= Date.parse(last_ts)
}

/**
 * Like `wasCancelled`, but returns false if the marker cannot be read, because workers must work without its
 * stream. A failed request is not repeated for each task: the server logs a forbidden one as an error, and
 * an unanswered one delays the result by several seconds.
 */
export async function isKnownCancelled(store: Store, batch: string, task: number): Promise<boolean> {
  if (performance.now() < store.skipsMarkersUntil) return false
  try {
    return await wasCancelled(store, batch, task)
  } catch (error) {
    if (isForbidden(error)) store.skipsMarkersUntil = Number.POSITIVE_INFINITY
    else if (error instanceof Unavailable && error !== CONNECTION_CHANGED)
      store.skipsMarkersUntil = performance.now() + UNAVAILABLE_PAUSE_MS
    return false
  }
}

/** Finds out whether a batch was cancelled during a run. Its methods never reject. */
export class CancellationCheck {
  isCancelled = false
  /** The sequence number of the first task that the run has stored itself, or 0. */
  firstTask = 0
  readonly #store: Store
  readonly #batch: string
  /** The sequence number of the marker that `start` has found, or 0. Null if it has not looked for one. */
  #earlierMarker: number | null = null

  constructor(store: Store, batch: string) {
    this.#store = store
    this.#batch = batch
  }

  /** Remembers the current marker if the run has no task yet, because only a task shows that a marker is new. */
  async start(signal: AbortSignal): Promise<void> {
    if (this.firstTask === 0) this.#earlierMarker = await this.#readSequence(signal)
  }

  /** Sets `isCancelled` if that is why the task with this sequence number is missing. */
  async checkTask(task: number, signal: AbortSignal): Promise<void> {
    if (this.isCancelled) return
    const request = () => wasCancelled(this.#store, this.#batch, task)
    // Without the task stream, or the permission to read the marker, the task counts as lost
    if (await this.#store.connection.retry(request, signal).catch(() => false)) this.isCancelled = true
  }

  /**
   * Like `checkRun`, but only as a precaution, so it does not wait for a server that fails to respond.
   *
   * @returns the value of `isCancelled`
   */
  async checkOnce(): Promise<boolean> {
    const task = this.firstTask
    if (!this.isCancelled && task > 0 && (await isKnownCancelled(this.#store, this.#batch, task)))
      this.isCancelled = true
    return this.isCancelled
  }

  /** Sets `isCancelled` even if no task is missing, as when the workers keep up with the source. */
  async checkRun(signal: AbortSignal): Promise<void> {
    if (this.#earlierMarker !== null) {
      if ((await this.#readSequence(signal)) > this.#earlierMarker) this.isCancelled = true
    } else if (this.firstTask > 0) await this.checkTask(this.firstTask, signal)
  }

  async #readSequence(signal: AbortSignal): Promise<number> {
    const request = () => readMarker(this.#store, this.#batch)
    return (await this.#store.connection.retry(request, signal).catch(() => null))?.seq ?? 0
  }
}
