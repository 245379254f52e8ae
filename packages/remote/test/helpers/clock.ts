import { mock } from 'node:test'

/**
 * Runs a function while the clock for deadlines advances only through `advance`, so that a stalled process
 * cannot make a call time out. Timers still fire.
 */
export async function withStoppedClock<T>(
  body: (advance: (milliseconds: number) => void) => Promise<T>,
): Promise<T> {
  let now = performance.now()
  const clock = mock.method(performance, 'now', () => now)
  try {
    return await body((milliseconds) => {
      now += milliseconds
    })
  } finally {
    clock.mock.restore()
  }
}
