/** How peers check that they are still connected, in milliseconds. */
export interface Heartbeat {
  /** The time between two heartbeats; 0 or `Infinity` for none. Default: 1000. */
  interval: number
  /**
   * If nothing arrives for this long after a heartbeat, the peer counts as disconnected; 0 or `Infinity`
   * means no limit. Default: 3000.
   */
  timeout: number
}

/**
 * The default heartbeat settings. A native thread sends the heartbeats, so they continue while JavaScript is
 * busy.
 */
export const DEFAULT_HEARTBEAT: Heartbeat = { interval: 1000, timeout: 3000 }
/** The maximum time to live of a ping. libzmq stores it in 16 bits. */
const MAX_TIME_TO_LIVE_MS = 65_000
const MAX_INT32 = 2 ** 31 - 1

const roundUpOrDisable = (time: number): number => (time > MAX_INT32 ? 0 : Math.ceil(time))

/** Applies the defaults to the option `heartbeat`, and rounds up to whole milliseconds; 0 means none. */
export function resolveHeartbeat(given: Partial<Heartbeat> = {}): Heartbeat {
  const { interval = DEFAULT_HEARTBEAT.interval, timeout = DEFAULT_HEARTBEAT.timeout } = given
  return { interval: roundUpOrDisable(interval), timeout: roundUpOrDisable(timeout) }
}

/**
 * The longest heartbeat interval that a client can request. It is limited because the daemon must still
 * notice when the client has vanished.
 */
const MAX_REQUESTED_INTERVAL_MS = 10_000

/**
 * Returns the interval that a client requests in the field `heartbeat` of its HELLO, or 0 if it requests
 * none.
 */
export function parseRequestedInterval(value: unknown): number {
  return typeof value === 'number' && value > 0 ? Math.min(Math.ceil(value), MAX_REQUESTED_INTERVAL_MS) : 0
}

/** The socket options for heartbeats, in milliseconds. */
export interface HeartbeatOptions {
  heartbeatInterval: number
  heartbeatTimeout: number
  heartbeatTimeToLive: number
}

/** Returns the socket options with which a socket monitors its peers, and asks them to monitor it. */
export function toHeartbeatOptions({ interval, timeout }: Heartbeat): HeartbeatOptions {
  // The time to live must cover the time from one PING to the next. ZMTP sends it in tenths of a second, so
  // round it up
  const timeToLive = Math.ceil((interval + timeout) / 100) * 100
  return {
    heartbeatInterval: interval,
    heartbeatTimeout: timeout,
    heartbeatTimeToLive: timeout > 0 && timeToLive <= MAX_TIME_TO_LIVE_MS ? timeToLive : 0,
  }
}
