import { ConnectionLost } from '../target/errors.ts'
import type { Caller } from './caller.ts'
import type { Endpoint } from './endpoint.ts'

/**
 * What follows a command that was refused because of a loss: all of the caller's commands are refused until
 * it opens a session, or its next command runs without the lost state. With `'refuse if own'`, a caller
 * continues if only other callers have set that state.
 */
export type AfterLoss = 'refuse' | 'refuse if own' | 'continue'

const REFUSED_MESSAGE =
  'The command was not sent, and none will be until open(), enter() or close() is called'
const LOST_SHELL_ADVICE =
  'To leave a shell, write exit on a line of its own. To keep it, put the script in parentheses. In fish or tcsh, run it from a file. In both cases, a failed line no longer ends the script'

/** Creates the errors for the lost state of one call, and remembers them for the caller's later calls. */
export class LossReporter {
  /** The message with which the caller's commands are refused, or null. */
  refusal: string | null
  readonly #endpoint: Endpoint
  #afterLoss: AfterLoss

  constructor(endpoint: Endpoint, caller?: Caller, afterLoss: AfterLoss = 'refuse') {
    this.#endpoint = endpoint
    this.#afterLoss = afterLoss
    this.refusal = caller?.state?.refusal ?? null
    if (caller?.state) this.markAsOwn()
  }

  /** Whether the caller continues after any loss. */
  get alwaysContinues(): boolean {
    return this.#afterLoss === 'continue'
  }

  /** Records that a loss in this call concerns the caller's own state. */
  markAsOwn(): void {
    if (this.#afterLoss === 'refuse if own') this.#afterLoss = 'refuse'
  }

  /** Throws `ConnectionLost` if the caller has yet to accept a loss. */
  check(): void {
    if (this.refusal !== null) throw this.#refuse(this.refusal)
  }

  /** Returns the error for a session that has ended, and has lost `what`. */
  reportLoss(what: string): ConnectionLost {
    const outcome = this.#describeOutcome('The command was not sent; the next one runs in a new session')
    return this.#refuse(`The session with ${this.#endpoint.name} has ended, which lost ${what}. ${outcome}`)
  }

  reportLostShell(): ConnectionLost {
    const outcome = this.#describeOutcome('The command was not sent')
    return this.#refuse(
      `A script has ended an inner shell, such as that of su. ${outcome}. Further commands then run in the outer shell, possibly as another user. ${LOST_SHELL_ADVICE}`,
    )
  }

  #describeOutcome(ifContinuing: string): string {
    return this.#afterLoss === 'refuse' ? REFUSED_MESSAGE : ifContinuing
  }

  #refuse(message: string): ConnectionLost {
    if (this.#afterLoss === 'refuse') this.refusal = message
    return new ConnectionLost(message, this.#endpoint.describeState(null, false))
  }
}
