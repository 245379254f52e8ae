import type { MessagePort } from 'node:worker_threads'
import type { LentSocket } from '../closing/thread-end.ts'

/** The commands that a thread sends to the agent of `agent.ts`. */

/**
 * A password file. With `refuseExposed`, the file is refused if every user of the system can read or change
 * it.
 */
export interface PasswordFileSource {
  readonly file: string
  readonly refuseExposed: boolean
  /** Whether the path may be the file's content, which no message may show. */
  readonly mayBeSecret?: boolean
  /** A warning that the caller has already emitted, so that the agent does not repeat it. */
  readonly reportedWarning?: string | undefined
}
/** The allowed PLAIN users; null allows no user. */
export type PasswordSource = PasswordFileSource | { passwords: ReadonlyMap<string, string> } | null
/** The allowed CURVE clients, by public key (40 characters of Z85); null allows no client. */
export type KeySource =
  | 'any'
  | { directory: string; reportedWarning?: string | undefined }
  | { certificate: string }
  | { keys: ReadonlyMap<string, ReadonlyMap<string, string>> }
  | null

/** A command for an agent. */
export type AgentCommand =
  /**
   * Opens an agent. Its settings are applied before it handles the first request. `held` names the servers
   * whose requests wait for further settings.
   */
  | ({ do: 'open'; lent: LentSocket; held: Set<string> } & AgentSetup)
  /** Reports a blocking call before `started`. It may wait for a client, so no server is held any longer. */
  | { do: 'blocking' }
  /**
   * Reports that the event loop iteration in which the agent was opened has ended. The agent then stops
   * holding back requests that wait for settings.
   */
  | { do: 'started' }
  /** Reports that the context is ending. A server that connects then gives up on any peer that it refuses. */
  | { do: 'finish' }
  | { do: 'close' }
  | AgentSetting

/** A command that changes how an agent decides. */
export type AgentSetting =
  | { do: 'allow' | 'deny'; address: string }
  | { do: 'plain'; domain: string; source: PasswordSource }
  | { do: 'curve'; domain: string; source: KeySource }
  | { do: 'verbose'; verbose: boolean }
  /**
   * Makes the agent forward the requests that pass its own checks to the program, for a final decision.
   * `timeout` is how long to wait for that decision, in milliseconds; null stops the forwarding.
   */
  | { do: 'ask'; timeout: number | null }
  /**
   * Registers a `curveServer` socket.
   * - `domain` is the private ZAP domain that identifies the socket.
   * - `source` provides the allowed client keys. It is null when an existing socket is registered with a
   *   new agent, because keys do not outlive their authenticator.
   * - `timeout` is how long to wait for the socket's handler, in milliseconds; null if it has no handler.
   */
  | {
      do: 'server'
      domain: string
      name: string
      source: KeySource
      timeout: number | null
      disconnectRemoved: boolean
    }
  /** Removes the settings of a `curveServer` socket. */
  | { do: 'retire'; domain: string }
  | { do: 'limit'; pending: number; rate: number }

/** The initial configuration of an agent. */
export interface AgentSetup {
  readonly link: AgentLink | null
  readonly settings: readonly AgentSetting[]
}

/** The channels from an agent to the code that opened it, apart from the replies to commands. */
export interface AgentLink {
  /** The port on which the agent forwards requests and reports decisions. */
  readonly port: MessagePort
  /** The memory from `newCounters`. */
  readonly counters: SharedArrayBuffer
}
