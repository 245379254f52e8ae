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
 * The calls of a session that began before the shutdown, and their streams. The daemon waits for them, and
 * they may need further calls of their objects to finish.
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
   * Whether a call with this correlation id may belong to work that began before the shutdown. A call that
   * closes the daemon waits for all unrelated calls, so it counts only for calls with its own correlation id.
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
