import type { DeviceError } from '../target/errors.ts'

/** What a transport reports while it is open. */
export interface Listener {
  data(bytes: Uint8Array): void
  /** Called once. Without a failure, the far end has ended the session as programs end: `exit`, for example. */
  end(failure: DeviceError | null): void
}

/** A stream of bytes, both ways, to a terminal at the device. */
export interface Transport {
  /** Resolves when the device has let us in or has begun to speak. */
  open(listener: Listener, signal: AbortSignal): Promise<void>
  write(data: string | Uint8Array, options?: WriteOptions): void
  /** Resolves when everything that was started for it has ended. */
  close(): Promise<void>
  /** While something is waited for, the transport keeps the process running; an idle one does not. */
  keepAlive(isNeeded: boolean): void
}

export interface WriteOptions {
  /** The text is for a terminal with a limit for lines; see `long-lines.ts`. Transcripts have it in one piece. */
  readonly isLong?: boolean
}
