/** How peers check that they are still connected, in milliseconds. */
export interface Heartbeat {
  /** The time between two heartbeats; 0 or `Infinity` for none. Default: 1000. */
  interval: number
  /** If nothing arrives for this long after a heartbeat, the peer counts as disconnected; 0 or `Infinity` means no limit. Default: 3000. */
  timeout: number
}

/** A native thread sends the heartbeats, so a program that is busy still counts as connected. */
export const HEARTBEAT: Heartbeat = { interval: 1000, timeout: 3000 }
/** The longest time that a peer can be given for the next ping: libzmq counts it in 16 bits. */
const LONGEST_TIME_TO_LIVE = 65_000
const LARGEST_INT = 2 ** 31 - 1

const wholeOrNone = (time: number): number => (time > LARGEST_INT ? 0 : Math.ceil(time))

/** The option of a program, completed by the defaults, in whole milliseconds; 0 means none. */
export function heartbeatOf(given: Partial<Heartbeat> = {}): Heartbeat {
  const { interval = HEARTBEAT.interval, timeout = HEARTBEAT.timeout } = given
  return { interval: wholeOrNone(interval), timeout: wholeOrNone(timeout) }
}

/** The longest interval that a client can ask of a daemon, which must still notice when the client has vanished. */
const LONGEST_REQUESTED = 10_000

/** The heartbeat interval that the field `heartbeat` of a client's HELLO asks for; 0 if it asks for none. */
export function requestedInterval(value: unknown): number {
  return typeof value === 'number' && value > 0 ? Math.min(Math.ceil(value), LONGEST_REQUESTED) : 0
}

/** The socket options for heartbeats, in milliseconds. */
export interface HeartbeatOptions {
  heartbeatInterval: number
  heartbeatTimeout: number
  heartbeatTimeToLive: number
}

/** The options with which a socket checks its peers, and has them check it. */
export function heartbeatOptions({ interval, timeout }: Heartbeat): HeartbeatOptions {
  // ZMTP counts it in tenths of a second, from one PING to the next
  const timeToLive = Math.ceil((interval + timeout) / 100) * 100
  return {
    heartbeatInterval: interval,
    heartbeatTimeout: timeout,
    heartbeatTimeToLive: timeout > 0 && timeToLive <= LONGEST_TIME_TO_LIVE ? timeToLive : 0,
  }
}
