import { availableParallelism } from 'node:os'
import { Spinner } from '../../event-loop/spinner.ts'
import { DEALER, REP, REQ, ROUTER } from '../../raw/generated/constants.ts'
import { typeOf } from '../../raw/io/socket-state.ts'
import type { Core, WaitQueue } from './core.ts'

/** Long enough for a round trip to another process of this machine. */
const DEFAULT_MICROSECONDS = 100
/** V8 needs about 20 ms to optimise the spinning, which only this many round trips are sure to repay. */
const INITIAL_PAUSE_MESSAGES = 2048
const ROUND_TRIP_TYPES: readonly number[] = [REQ, REP, DEALER, ROUTER]

let hasSeveralCores: boolean | undefined

/** Only the addon on Linux both yields the core cheaply, and notices other events while it spins. */
function spinsByDefault({ pointer, backend }: Core): boolean {
  if (process.platform !== 'linux' || backend.kind !== 'addon') return false
  if (!ROUND_TRIP_TYPES.includes(typeOf(pointer))) return false
  hasSeveralCores ??= availableParallelism() > 1
  return hasSeveralCores
}

/**
 * A socket's option `spin`. Unless the program has set it, a socket spins only after a send, when an answer
 * is due, and not for its first messages.
 */
export class Spinning {
  readonly #core: Core
  readonly #receiver: WaitQueue
  #spinner: Spinner | null = null
  #limit = 0
  #isChosen = false

  constructor(core: Core, receiver: WaitQueue) {
    this.#core = core
    this.#receiver = receiver
    if (!spinsByDefault(core)) return
    this.#setLimit(DEFAULT_MICROSECONDS)
    this.#spinner?.pause(INITIAL_PAUSE_MESSAGES)
  }

  /** How many microseconds a waiting call spins before the thread may sleep. */
  get limit(): number {
    return this.#limit
  }

  set limit(microseconds: number) {
    this.#isChosen = true
    this.#setLimit(microseconds)
  }

  #setLimit(microseconds: number): void {
    const poll = (): boolean => {
      if (this.#receiver.waiting) this.#core.onReady()
      return this.#receiver.waiting
    }
    const yieldCore = (): boolean => this.#core.backend.yieldCore()
    this.#limit = microseconds
    this.#spinner = microseconds > 0 ? new Spinner(microseconds, { poll, yieldCore }) : null
  }

  /** Called when a call begins or continues to wait. */
  onWait(): void {
    // Spinning keeps the process alive
    if (this.#isChosen || (this.#core.hasSent && this.#core.keepsAlive)) this.#spinner?.begin()
    this.#core.hasSent = false
  }

  onMessage(): void {
    this.#spinner?.onMessage()
  }
}
