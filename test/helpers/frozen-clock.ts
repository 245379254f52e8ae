/**
 * Stops the clock that sockets read, until the result is disposed. Timers keep running.
 *
 * A socket yields to the event loop when its time slice ends, which on a busy machine can happen between any
 * two messages. Call this before a socket's first message if a test needs several messages in one event loop
 * iteration. A socket that spins would then do so indefinitely, so set `spin: 0` for many round trips.
 */
export function freezeClock(): Disposable {
  const { uptime } = process
  const now = uptime()
  process.uptime = () => now
  return {
    [Symbol.dispose]: () => {
      process.uptime = uptime
    },
  }
}
