// A proxy's first call may rely on what other proxies have stored in the session since the proxy was made. So each
// channel remembers when it last lost a session that an interface with sessions had used.

let clock = 0

/** Returns a number that is higher than all earlier ones. A real clock may give two events the same time. */
export function nextMoment(): number {
  return ++clock
}

/** Whether the sessions of one channel have held state, and when they were lost. */
export class StateHistory {
  /** Incremented whenever any channel's connection breaks while its session has state. */
  static breakCount = 0
  readonly #hasSessions: (name: string) => boolean
  /** The interfaces that were called in the current session. */
  readonly #called = new Set<string>()
  #hasState = false
  #isBroken = false
  /** When the connection last broke. A loss dates from then, because the program may have seen it ever since. */
  #brokenAt = 0
  #lostAt = 0

  constructor(hasSessions: (name: string) => boolean) {
    this.#hasSessions = hasSessions
  }

  noteCall(name: string): void {
    if (this.#hasState || this.#called.has(name)) return
    this.#called.add(name)
    this.#hasState = this.#hasSessions(name)
  }

  /** Notes that the daemon has reported its interfaces. The first calls can precede that report. */
  noteReport(): void {
    this.#hasState ||= this.#called.values().some(this.#hasSessions)
  }

  noteBreak(): void {
    if (this.#isBroken) return
    this.#isBroken = true
    this.#brokenAt = nextMoment()
    if (this.#hasState) StateHistory.breakCount++
  }

  noteWelcome(): void {
    this.noteBreak()
    this.#isBroken = false
  }

  /** Notes that the session has ended, after the last {@link noteBreak}. */
  noteLoss(): void {
    if (this.#hasState) this.#lostAt = this.#brokenAt
    this.#hasState = false
    this.#called.clear()
  }

  hasLostStateSince(moment: number): boolean {
    return this.#lostAt > moment
  }

  /** Whether the current session has state, unless its connection was already broken at that moment. */
  hasKeptStateSince(moment: number): boolean {
    return this.#hasState && (!this.#isBroken || this.#brokenAt > moment)
  }
}
