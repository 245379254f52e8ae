/** How peers check that they are still connected, in milliseconds. */
export interface Heartbeat {
  /** The time between two heartbeats. */
  interval: number
  /** After this time without one, the peer counts as disconnected. */
  timeout: number
}

/** A native thread sends the heartbeats, so a program that is busy still counts as connected. */
export const HEARTBEAT: Heartbeat = { interval: 1000, timeout: 3000 }
/** The longest time that a peer can be given for the next ping. */
const LONGEST_TIME_TO_LIVE = 65_000

/** The socket options for heartbeats, in milliseconds. */
export interface HeartbeatOptions {
  heartbeatInterval: number
  heartbeatTimeout: number
  heartbeatTimeToLive: number
}

/** The options with which a socket checks its peers, and has them check it. */
export function heartbeatOptions({ interval, timeout }: Heartbeat): HeartbeatOptions {
  // Pings that are further apart than this would end the connection
  const timeToLive = timeout > 0 && interval < LONGEST_TIME_TO_LIVE ? Math.max(timeout, 100) : 0
  return {
    heartbeatInterval: interval,
    heartbeatTimeout: timeout,
    heartbeatTimeToLive: Math.min(timeToLive, LONGEST_TIME_TO_LIVE),
  }
}
