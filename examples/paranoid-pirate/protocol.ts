/** The control messages of the Paranoid Pirate Protocol (ZeroMQ RFC 6). */

/** Sent by a worker when it is ready for requests. */
export const READY: Buffer = Buffer.of(1)
/** Sent by both sides to show that they are alive. */
export const HEARTBEAT: Buffer = Buffer.of(2)
/** The number of silent heartbeat intervals after which the peer is considered dead. */
export const LIVENESS = 3
