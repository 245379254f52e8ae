import type { Writable } from 'node:stream'
import type { Stream } from './stream.ts'

/** A subsystem or command that an ssh connection runs instead of a terminal. */
export interface Request {
  readonly kind: 'subsystem' | 'command'
  /** The name of the subsystem, or the command. */
  readonly text: string
  /** The bytes to send first, if the client starts the protocol. */
  readonly greeting: Uint8Array
}

/** An ssh connection that carries the bytes of one request, with flow control. */
export interface Channel extends Stream {
  /** Pauses or resumes reading. */
  pause(isPaused: boolean): void
  /** Resolves when the written data has been flushed. */
  flushed(): Promise<void>
  /**
   * Whether the host has accepted the login. Like `errors`, it is valid until the listener's `end` has
   * returned.
   */
  readonly isLoggedIn: boolean
  /** The text that the remote program has written to stderr. */
  readonly errors: string
}

/** Resolves when a stream can accept more data. Never resolves if the stream ends first. */
export function flushed(stream: Writable | null | undefined): Promise<void> {
  return stream?.writableNeedDrain
    ? new Promise((resolve) => stream.once('drain', resolve))
    : Promise.resolve()
}
