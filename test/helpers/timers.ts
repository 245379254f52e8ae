// Takes chosen timers of this process off the clock, so that a stalled machine cannot miss their deadlines.

export interface RescheduledTimers extends Disposable {
  /** The number of timers that have neither fired nor been cleared. */
  readonly pending: number
  /** Fires the pending timers now. */
  fire(): void
}

/**
 * Until it is disposed of, makes each timer of `delay` milliseconds wait for `actualDelay` instead.
 *
 * @param delay the exact delay, or the lowest and the highest
 */
export function rescheduleTimers(delay: number | [number, number], actualDelay = 30_000): RescheduledTimers {
  const [min, max] = typeof delay === 'number' ? [delay, delay] : delay
  const { setTimeout, clearTimeout } = globalThis
  const pending = new Map<unknown, () => void>()
  const set = (callback: (...args: unknown[]) => void, milliseconds = 0, ...args: unknown[]) => {
    if (!(milliseconds >= min && milliseconds <= max)) return setTimeout(callback, milliseconds, ...args)
    const fire = () => {
      clear(timer)
      callback(...args)
    }
    const timer = setTimeout(fire, actualDelay)
    pending.set(timer, fire)
    return timer
  }
  const clear = (timer: NodeJS.Timeout) => {
    pending.delete(timer)
    clearTimeout(timer)
  }
  Object.assign(globalThis, { setTimeout: set, clearTimeout: clear })
  return {
    get pending() {
      return pending.size
    },
    fire() {
      for (const fire of [...pending.values()]) fire()
    },
    [Symbol.dispose]: () => void Object.assign(globalThis, { setTimeout, clearTimeout }),
  }
}
