import type { ReferenceTable } from './references/reference-table.ts'

/** A running call. The ids of one-way calls count down from -1. */
interface RunningCall {
  readonly id: number
  readonly context: { readonly correlationId: string }
}

/** The state of a session at the start of the shutdown. */
interface PreShutdownState {
  running: () => readonly RunningCall[]
  streams: ReferenceTable['outflows']
  /** The ids of the last call and of the last one-way call. */
  lastCall: number
  lastCast: number
  /** The correlation ids of the calls that close the daemon, now or later. */
  closing: ReadonlySet<string>
}

/**
 * The calls of a session that began before the shutdown, and their streams. The daemon waits for them to
 * finish. For that, the client may have to call objects by reference, so such calls are still accepted.
 */
export class PreShutdownWork {
  readonly #options: PreShutdownState
  /** The correlation ids of these calls, which also identify the streams that they return later. */
  readonly #ids: ReadonlySet<string>

  constructor(options: PreShutdownState) {
    this.#options = options
    const all = [...options.running().map((each) => each.context), ...options.streams.values()]
    this.#ids = new Set(all.map((each) => each.correlationId))
  }

  /**
   * Whether a new call with this correlation id may be needed by work that began before the shutdown. Any
   * earlier call or stream that is still running may need it. The exception is a call that awaits `close()`:
   * it waits for all unrelated calls to end, so it admits only calls with its own correlation id.
   */
  mayInclude(correlationId: unknown): boolean {
    const { running, streams, lastCall, lastCast, closing } = this.#options
    const admits = (id: string, isEarlier: boolean): boolean =>
      closing.has(id) ? id === correlationId : isEarlier
    return (
      running().some(({ id, context }) => admits(context.correlationId, id >= lastCast && id <= lastCall)) ||
      [...streams.values()].some(({ correlationId: id }) => admits(id, this.#ids.has(id)))
    )
  }
}
