/** The constants of the Majordomo Protocol, MDP/0.1 (ZeroMQ RFC 7). */

/** The header frame of messages to and from clients. */
export const CLIENT = 'MDPC01'
/** The header frame of messages to and from workers. */
export const WORKER = 'MDPW01'

/** The worker commands, each sent as one byte in the frame after the header. */
export const READY = 1
export const REQUEST = 2
export const REPLY = 3
export const HEARTBEAT = 4
export const DISCONNECT = 5

/** The number of silent heartbeat intervals after which the peer is considered dead. */
export const LIVENESS = 3

/** Encodes a command as a frame. */
export function encodeCommand(command: number): Buffer {
  return Buffer.of(command)
}
