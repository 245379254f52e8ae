import { DONTWAIT, SNDMORE } from '../generated/constants.ts'
import { hasMoreFrames, receiveBytes, sendBytes } from '../io/messages.ts'
import type { Pointer } from '../types.ts'

/**
 * The protocol between an agent (the worker thread of a proxy or a gossip node) and the thread that started
 * it. They exchange text messages over a PAIR socket, and both use this module.
 */

/** The `workerData` of an agent. */
export interface AgentData {
  agent: 'proxy' | 'gossip'
  /** The ZeroMQ context of the agent's sockets. */
  context: bigint
  /** The endpoint of the program's control socket. */
  control: string
  /** The endpoint to which the agent delivers updates; `''` if it has no updates. */
  updates: string
}

/** An agent's reply: a value, or a failure. */
export type Reply = { value: unknown } | { failed: { errno: number; syscall: string; address?: string } }

/** A C call that failed inside an agent. */
export class AgentFailure extends Error {
  readonly errno: number
  readonly syscall: string
  readonly address: string | undefined

  constructor(errno: number, syscall: string, address?: string) {
    super(syscall)
    this.errno = errno
    this.syscall = syscall
    this.address = address
  }
}

/** Sends a message without blocking. Returns false on failure. */
export function sendMultipart(socket: Pointer, frames: readonly (string | Buffer)[]): boolean {
  return frames.every((each, index) => {
    const frame = Buffer.from(each)
    const more = index < frames.length - 1 ? SNDMORE : 0
    return sendBytes(socket, frame, frame.length, DONTWAIT | more) !== -1
  })
}

/** Receives a whole message without blocking. Returns null if none is available, or on failure. */
export function receiveMultipart(socket: Pointer): Buffer[] | null {
  const frames: Buffer[] = []
  do {
    const frame = receiveBytes(socket, DONTWAIT)
    if (frame === null) return null
    frames.push(frame)
  } while (hasMoreFrames())
  return frames
}
