/** A commit that the device rolls back unless it is confirmed. */
export interface TrialCommit {
  /** The name of its candidate, on devices that name them. */
  readonly name: string
  /** The mode to return to after the confirmation. */
  readonly before: string | null
  /** The time of the rollback, as returned by `Date.now()`. */
  readonly deadline: number
  /** Whether the device also rolls back when the session ends or leaves the mode `config`. */
  readonly needsSession: boolean
  /** Whether the device showed a countdown above its prompt. */
  readonly hasCountdown: boolean
}

/** The names of the devices whose sessions hold a trial commit. */
const holders = new Map<Trial, string>()

/** Tracks the most recent trial commit of a device. */
export class Trial {
  readonly #device: string
  readonly #warn: (message: string) => void
  #waiting: TrialCommit | null = null
  #isLost = false

  constructor(device: string, warn: (message: string) => void) {
    this.#device = device
    this.#warn = warn
  }

  get waiting(): TrialCommit | null {
    return this.#waiting
  }

  /** Whether a trial commit is pending and has not expired. */
  get isRunning(): boolean {
    return this.#waiting !== null && Date.now() < this.#waiting.deadline
  }

  /** Whether leaving the mode `config` would roll a commit back. */
  get isHeld(): boolean {
    return this.#waiting?.needsSession === true
  }

  /** @param commit the pending commit, or null if there is no longer one */
  set(commit: TrialCommit | null): void {
    this.#waiting = commit
    this.#isLost = false
    if (this.isHeld) holders.set(this, this.#device)
    else holders.delete(this)
    process.off('exit', warnAtExit)
    if (holders.size > 0) process.on('exit', warnAtExit)
  }

  /** Records that the session has ended or left the mode `config`, which loses a held commit. */
  release(): void {
    if (!this.isHeld) return
    this.set(null)
    this.#isLost = true
    this.#warn(`${ROLLED_BACK}. Call confirm() in the same session`)
  }

  /** Returns why it is too late to confirm the commit, or null. Each loss is returned only once. */
  takeLoss(): string | null {
    const isLate = this.#waiting !== null && Date.now() >= this.#waiting.deadline
    if (!isLate && !this.#isLost) return null
    this.set(null)
    return isLate
      ? 'The time for the trial commit is over, so the device has rolled it back, unless another session has confirmed it'
      : ROLLED_BACK
  }
}

export const ROLLED_BACK =
  'The device rolls the trial commit back, because its session has ended or has left the mode config'

/**
 * Warns about held commits at process exit, which open sessions do not prevent. Emits the event directly,
 * because `process.emitWarning` would wait for another tick.
 */
function warnAtExit(): void {
  for (const device of holders.values()) {
    const warning = new Error(`${device}: ${ROLLED_BACK}. Call confirm() before the process exits`)
    process.emit('warning', Object.assign(warning, { name: 'Warning', code: 'CZMQ_DEVICE_ROLLED_BACK' }))
  }
}
