import { setTimeout } from '../../common/timers.ts'
import { warnOncePerMessage } from '../../common/warnings.ts'
import { isPatched } from '../../raw/io/libzmq-build.ts'
import { readPeerCount } from '../../raw/io/peers.ts'
import type { Core, WaitQueue } from './core.ts'

/** How long a call without a limit waits in silence for an absent peer. */
export const ABSENT_PEER_DELAY_MS = 10_000
const CHECK_INTERVAL_MS = 1000

/** Warns if sends wait for a long time while their socket has no peer. */
export class AbsentPeerWatch {
  readonly #core: Core
  readonly #sends: WaitQueue
  #isWatching = false
  /** Checks are counted, because a thread that was blocked does not know whether the peer was absent meanwhile. */
  #absentChecks = 0

  constructor(core: Core, sends: WaitQueue) {
    this.#core = core
    this.#sends = sends
  }

  /** Call it when a send without a limit begins to wait. */
  start(): void {
    if (this.#isWatching || !isPatched()) return
    this.#isWatching = true
    this.#absentChecks = 0
    setTimeout(this.#check, CHECK_INTERVAL_MS).unref()
  }

  readonly #check = (): void => {
    const core = this.#core
    if (core.closed || !this.#sends.waiting) {
      this.#isWatching = false
      return
    }

    core.markUsed(null)
    this.#absentChecks = readPeerCount(core.pointer) > 0 ? 0 : this.#absentChecks + 1
    setTimeout(this.#check, CHECK_INTERVAL_MS).unref()
    if (this.#absentChecks * CHECK_INTERVAL_MS < ABSENT_PEER_DELAY_MS) return
    const message = `${core.name}.send is waiting, but no peer is connected. Check that the peer is running, or pass a timeout`
    warnOncePerMessage('CZMQ_ABSENT_PEER', message, { isDeferred: true })
  }
}
