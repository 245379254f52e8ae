/** A commit that the device rolls back unless it is confirmed. */
export interface TrialCommit {
  /** The name of its candidate, on devices that name them. */
  readonly name: string
  /** The mode to return to when it is confirmed. */
  readonly before: string | null
  /** When the device rolls back, by `Date.now()`. */
  readonly deadline: number
  /** The device also rolls back when the session ends, or leaves the mode `config`. */
  readonly needsSession: boolean
  /** The device has shown above its prompt that the commit waits. */
  readonly hasCountdown: boolean
}

/** The names of the devices whose sessions hold a trial commit. */
const holders = new Map<Trial, string>()

/** The trial commit that was last made at a device. */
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

  /** Does a commit wait whose time is not over? */
  get isRunning(): boolean {
    return this.#waiting !== null && Date.now() < this.#waiting.deadline
  }

  /** Would leaving the mode `config` roll a commit back? */
  get isHeld(): boolean {
    return this.#waiting?.needsSession === true
  }

  /** @param commit null if none waits any more */
  set(commit: TrialCommit | null): void {
    this.#waiting = commit
    this.#isLost = false
    if (this.isHeld) holders.set(this, this.#device)
    else holders.delete(this)
    process.off('exit', warnAtExit)
    if (holders.size > 0) process.on('exit', warnAtExit)
  }

  /** The session has ended, or has left the mode `config`. */
  release(): void {
    if (!this.isHeld) return
    this.set(null)
    this.#isLost = true
    this.#warn(`${ROLLED_BACK}. Call confirm() in the same session`)
  }

  /** Why it is too late to confirm the commit, or null. It is reported once. */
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

/** Sessions do not keep a process alive. `process.emitWarning` would wait for a tick that never comes. */
function warnAtExit(): void {
  for (const device of holders.values()) {
    const warning = new Error(`${device}: ${ROLLED_BACK}. Call confirm() before the process exits`)
    process.emit('warning', Object.assign(warning, { name: 'Warning', code: 'CZMQ_DEVICE_ROLLED_BACK' }))
  }
}
