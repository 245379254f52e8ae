import { THREAD_PRIORITY, THREAD_SCHED_POLICY } from '../generated/constants.ts'

/** The options whose values are recorded, because libzmq cannot be asked for both. */
const SCHEDULING_OPTIONS: readonly number[] = [THREAD_PRIORITY, THREAD_SCHED_POLICY]

/** One word says whether the context has started. Each scheduling option has one more: its value plus 1, or 0. */
export const STARTUP_WORDS: number = 1 + SCHEDULING_OPTIONS.length

/** Records whether a context has started its background threads, which it does for its first socket. */
export class ContextStartup {
  readonly #words: Int32Array

  /** @param words - Shared memory, if several threads use the context. */
  constructor(words: Int32Array = new Int32Array(STARTUP_WORDS)) {
    this.#words = words
  }

  get hasStarted(): boolean {
    return Atomics.load(this.#words, 0) === 1
  }

  noteStart(): void {
    Atomics.store(this.#words, 0, 1)
  }

  /** Records the value of a scheduling option, and ignores other options. */
  noteOption(option: number, value: number): void {
    const index = SCHEDULING_OPTIONS.indexOf(option)
    if (index !== -1) Atomics.store(this.#words, 1 + index, value + 1)
  }

  /** Whether this is the recorded value of a scheduling option. */
  hasOption(option: number, value: number): boolean {
    const index = SCHEDULING_OPTIONS.indexOf(option)
    return index !== -1 && Atomics.load(this.#words, 1 + index) === value + 1
  }
}
