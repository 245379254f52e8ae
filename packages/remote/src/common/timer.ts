/** The longest delay of Node's timers in milliseconds, 24.8 days: with a longer one, also with Infinity, they fire at once. */
export const LONGEST_TIMER: number = 2 ** 31 - 1

/** Whether a time has no end: Infinity, and whatever is longer than JavaScript can count in milliseconds. */
export function isForEver(time: number): boolean {
  return time > Number.MAX_SAFE_INTEGER
}

/** `setTimeout` for any time, which passes in equal steps if it is long; after one that has no end nothing is done. */
export function after(time: number, action: () => void): NodeJS.Timeout {
  const steps = time > LONGEST_TIMER ? Math.ceil(time / LONGEST_TIMER) : 1
  let left = steps
  const timer: NodeJS.Timeout = setTimeout(
    () => {
      left--
      if (left > 0) timer.refresh()
      else action()
    },
    isForEver(time) ? LONGEST_TIMER : Math.max(time, 0) / steps,
  )
  return timer
}
