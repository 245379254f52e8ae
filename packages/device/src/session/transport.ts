import type { DeviceError } from '../target/errors.ts'

/** Receives the events of an open transport. */
export interface Listener {
  data(bytes: Uint8Array): void
  /** Called once. `failure` is null if the peer ended the session normally, for example after `exit`. */
  end(failure: DeviceError | null): void
}

/** A bidirectional byte stream to a terminal on the device. */
export interface Transport {
  /** Resolves when the device has accepted the login or has started to send output. */
  open(listener: Listener, signal: AbortSignal): Promise<void>
  write(data: string | Uint8Array, options?: WriteOptions): void
  /** Resolves when all of the transport's processes and connections have ended. */
  close(): Promise<void>
  /** Sets whether the transport keeps the process alive. It should do so only while a reply is awaited. */
  keepAlive(isNeeded: boolean): void
}

export interface WriteOptions {
  /**
   * Whether to type the text in pieces, for a terminal with a line limit; see `long-lines.ts`. Transcripts
   * record it whole.
   */
  readonly isLong?: boolean
}
