import { LINGER } from '../../raw/generated/constants.ts'
import { readInteger, writeInteger } from '../../raw/io/socket-option-access.ts'
import { hasChosenNoLimit } from '../../raw/records/chosen-linger.ts'
import type { Core } from './core.ts'

const DEFAULT_LINGER = -1

/**
 * Gives a REQ socket a linger of 0 once the program has stopped waiting for its reply, so that the request neither
 * arrives later nor delays exit. The option itself changes, because exit and a worker's end close sockets from C.
 */
export class RequestLinger {
  readonly #core: Core
  #isSuspended = false

  constructor(core: Core) {
    this.#core = core
  }

  /** Suspends the default linger. One that the program has set stays. */
  suspend(): void {
    const { closed, isBorrowed, pointer } = this.#core
    if (closed || isBorrowed || readInteger(pointer, LINGER) !== DEFAULT_LINGER || hasChosenNoLimit(pointer))
      return
    writeInteger(pointer, LINGER, 0)
    this.#isSuspended = true
  }

  /** Restores the default for a new request. */
  resume(): void {
    if (this.hiddenValue !== null) writeInteger(this.#core.pointer, LINGER, DEFAULT_LINGER)
    this.#isSuspended = false
  }

  /** Records that the program has set a linger. */
  onChosen(): void {
    this.#isSuspended = false
  }

  /** The linger that the program expects while it is suspended; otherwise null. */
  get hiddenValue(): number | null {
    // The program may have set another value through the handle
    return this.#isSuspended && readInteger(this.#core.pointer, LINGER) === 0 ? DEFAULT_LINGER : null
  }
}
