import { mock } from 'node:test'
import { Backlog } from '../../src/server/backlog.ts'

/**
 * Runs a function while the clock for deadlines advances only through `advance`, so that a stalled process
 * cannot make a call time out. Timers still fire.
 */
export async function withStoppedClock<T>(
  body: (advance: (milliseconds: number) => void) => Promise<T>,
): Promise<T> {
  // With a fraction, `now + 100 - now` can exceed 100, and be rounded up to 101
  let now = Math.ceil(performance.now())
  const clock = mock.method(performance, 'now', () => now)
  // Direct connections measure with a native clock how long a message has waited, and daemons deduct that time
  const add = Reflect.get(Backlog.prototype, 'add')
  Backlog.prototype.add = function (messages, hasMore) {
    add.call(this, messages, hasMore, 0)
  }
  try {
    return await body((milliseconds) => {
      now += milliseconds
    })
  } finally {
    clock.mock.restore()
    Backlog.prototype.add = add
  }
}
