import type { DeviceError } from '../target/errors.ts'

/** A jump host, as the transports of the hosts behind it use it. */
export interface Jump {
  /** Equal for jump hosts that can share a connection. */
  readonly key: string
  enter(signal: AbortSignal): Promise<Passage>
}

/** An open connection through a jump host. */
export interface Passage {
  /** The configuration with which `ssh -W` uses it. */
  readonly config: string
  /** The cause of a failure behind the jump host, as far as the jump host knows it. */
  explain(failure: DeviceError, log: string): Promise<DeviceError>
  /** Resolves when the connection has ended, if this was the last one to use it. */
  leave(): Promise<void>
}
