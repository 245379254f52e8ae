import type { Writable } from 'node:stream'
import type { Stream } from './stream.ts'

/** What a connection of ssh runs at the host instead of a terminal. */
export interface Request {
  readonly kind: 'subsystem' | 'command'
  /** The name of the subsystem, or the command. */
  readonly text: string
  /** What is sent first, if the client begins. */
  readonly greeting: Uint8Array
}

/** A connection of ssh that carries the bytes of one request, with flow control. */
export interface Channel extends Stream {
  /** Stops reading, or goes on. */
  pause(isPaused: boolean): void
  /** Resolves when what was written has been passed on. */
  flushed(): Promise<void>
  /** Whether the host has accepted the login. Like `errors`, it is valid until the listener's `end` has returned. */
  readonly isLoggedIn: boolean
  /** What the program at the host has written to stderr. */
  readonly errors: string
}

/** Resolves when a stream takes more data; never if it has ended. */
export function flushed(stream: Writable | null | undefined): Promise<void> {
  return stream?.writableNeedDrain
    ? new Promise((resolve) => stream.once('drain', resolve))
    : Promise.resolve()
}
