import type { StreamTable } from './references/stream-table.ts'

/** A running call. The ids of one-way calls count down from -1. */
interface RunningCall {
  readonly id: number
  readonly context: { readonly correlationId: string }
}

/** The state of a session at the start of the shutdown. */
interface PreShutdownState {
  running: () => readonly RunningCall[]
  streams: StreamTable['outflows']
  /** The ids of the last call and of the last one-way call. */
  lastCall: number
  lastCast: number
  /**
   * The correlation ids of the calls whose methods have called the daemon's `close()`. The set can still
   * grow.
   */
  closing: ReadonlySet<string>
}

/**
 * The calls of a session that began before the shutdown, and their streams. The daemon waits for this work to
 * finish. The work may depend on further calls from the client to objects that were sent by reference, so the
 * daemon still accepts such calls.
 */
export class PreShutdownWork {
  readonly #options: PreShutdownState
  /**
   * The correlation ids of the calls and streams that were running at the start of the shutdown. A stream
   * that one of these calls returns later has the same id as its call.
   */
  readonly #ids: ReadonlySet<string>

  constructor(options: PreShutdownState) {
    this.#options = options
    const activities = [...options.running().map((each) => each.context), ...options.streams.values()]
    this.#ids = new Set(activities.map((each) => each.correlationId))
  }

  /**
   * Whether a new call with this correlation id should be accepted, because work from before the shutdown may
   * depend on it. This is assumed as long as any earlier call or stream is running.
   *
   * A call that awaits the daemon's `close()` is an exception, because it runs until all unrelated calls have
   * ended. It counts only for new calls that share its correlation id.
   */
  mayInclude(correlationId: unknown): boolean {
    const { running, streams, lastCall, lastCast, closing } = this.#options
    const admits = (id: string, isEarlier: boolean): boolean =>
      closing.has(id) ? id === correlationId : isEarlier
    return (
      running().some(({ id, context }) => admits(context.correlationId, id >= lastCast && id <= lastCall)) ||
      streams.values().some(({ correlationId: id }) => admits(id, this.#ids.has(id)))
    )
  }
}
