// Limits a connection's bytes in flight to the amount that the network can transfer in about a second.
// Without a limit, heartbeats would wait behind other data, and the server would disconnect a reading
// client as a "slow consumer".
//
// Each transfer waits in a named queue, called a flow. For example, the tasks of one batch form a flow.
// Transfers within a flow start in order, and the flows are served round-robin.

const [MIN_LIMIT_BYTES, MAX_LIMIT_BYTES] = [128_000, 8_000_000]
const PERIOD_MS = 1000
/**
 * The number of bytes that a flow may start to transfer before the next flow is served. If each flow
 * started only one transfer per round, a flow of small reads would fall behind a flow of large uploads.
 */
const TURN_BYTES = 32_000
/**
 * A flow may have `BASE_READS` reads of unknown size in flight, plus `READS_PER_MS` for each millisecond of
 * round-trip time. This cap limits how far the budget is exceeded if small results are followed by large
 * ones.
 */
export const BASE_READS = 32
const READS_PER_MS = 8

export interface Transfer {
  /** The expected size of request and response; undefined for a read of unknown size. */
  readonly bytes: number | undefined
  /**
   * Sends the request. Returns false if the request is no longer wanted.
   *
   * @param finish must be called with the number of bytes transferred, or with 0 if there was no response
   */
  start(finish: (bytes: number) => void): boolean
}

interface Flow {
  readonly name: string
  readonly waiting: Transfer[]
  activeCount: number
  finishedCount: number
  estimatedBytes: number
}

/** Returns the expected size of the next message. The estimate rises at once, and falls slowly. */
export function updateEstimate(estimate: number, bytes: number): number {
  return Math.max(bytes, 0.9 * estimate)
}

export class ByteBudget {
  /** The flows with waiting or active transfers, in the order of their next turns. */
  readonly #flows = new Map<string, Flow>()
  #bytesInFlight = 0
  #periodStart = 0
  #periodBytes = 0
  #previousPeriodBytes = 0
  #roundTripMs = Number.POSITIVE_INFINITY

  /** New transfers wait while at least this many bytes are in flight. */
  get limit(): number {
    return Math.min(MAX_LIMIT_BYTES, Math.max(MIN_LIMIT_BYTES, this.#periodBytes, this.#previousPeriodBytes))
  }

  /** How many bytes of the budget are left. Negative if the bytes in flight exceed `limit`. */
  get room(): number {
    return this.limit - this.#bytesInFlight
  }

  add(name: string, transfer: Transfer): void {
    const flow = this.#flows.get(name) ?? {
      name,
      waiting: [],
      activeCount: 0,
      finishedCount: 0,
      estimatedBytes: 0,
    }
    this.#flows.set(name, flow)
    flow.waiting.push(transfer)
    if (this.#canStart(flow)) this.#startNext(flow)
  }

  /** Records bytes that have crossed the link. */
  count(bytes: number, now: number = performance.now()): void {
    if (now - this.#periodStart > PERIOD_MS) {
      this.#previousPeriodBytes = Math.floor((this.#periodBytes * PERIOD_MS) / (now - this.#periodStart))
      this.#periodStart = now
      this.#periodBytes = 0
    }
    this.#periodBytes += bytes
  }

  #canStart({ waiting: [next], activeCount, finishedCount }: Flow): boolean {
    if (next === undefined || this.room <= 0) return false
    if (next.bytes !== undefined) return true
    // Allow two concurrent reads of unknown size at first. The number doubles with each round trip
    return activeCount < Math.min(2 + finishedCount, BASE_READS + READS_PER_MS * this.#roundTripMs)
  }

  #startNext(flow: Flow): void {
    const transfer = flow.waiting.shift()
    const reserved = transfer?.bytes ?? Math.ceil(flow.estimatedBytes)
    const start = performance.now()
    const finish = (bytes: number) => {
      const now = performance.now()
      this.#bytesInFlight -= reserved
      flow.activeCount--
      if (bytes > 0) {
        flow.finishedCount++
        flow.estimatedBytes = updateEstimate(flow.estimatedBytes, bytes)
        this.#roundTripMs = Math.min(this.#roundTripMs, now - start)
        this.count(bytes, now)
      }
      this.#forgetIfIdle(flow)
      this.#startWaiting()
    }
    if (transfer?.start(finish)) {
      this.#bytesInFlight += reserved
      flow.activeCount++
    } else this.#forgetIfIdle(flow)
  }

  #startWaiting(): void {
    for (const flow of this.#flows.values()) {
      if (!this.#canStart(flow)) continue
      // Move the flow to the end, where this loop reaches it again
      this.#flows.delete(flow.name)
      this.#flows.set(flow.name, flow)
      const turnEnd = this.#bytesInFlight + TURN_BYTES
      while (this.#bytesInFlight < turnEnd && this.#canStart(flow)) this.#startNext(flow)
    }
  }

  #forgetIfIdle({ name, activeCount, waiting }: Flow): void {
    if (activeCount === 0 && waiting.length === 0) this.#flows.delete(name)
  }
}
