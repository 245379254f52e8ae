import type { DeviceError } from '../target/errors.ts'

/** The interface of a jump host for the transports that connect through it. */
export interface Jump {
  /** Equal for jump hosts that can share a connection. */
  readonly key: string
  enter(signal: AbortSignal): Promise<JumpConnection>
}

/** An open connection through a jump host. */
export interface JumpConnection {
  /** The configuration file with which `ssh -W` uses the connection. */
  readonly config: string
  /** Refines the error of a forwarded connection with any cause that the jump host knows. */
  explain(failure: DeviceError, log: string): Promise<DeviceError>
  /** Releases the connection. For the last user, resolves when it has closed. */
  leave(): Promise<void>
}
