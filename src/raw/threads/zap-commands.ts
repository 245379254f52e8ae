import type { MessagePort } from 'node:worker_threads'
import type { LentSocket } from './thread-end.ts'
import type { ServerRole } from './zap-servers.ts'

/** The commands that a thread sends to the agent of `zap-agent.ts`. */

/**
 * A password file. With `refuseExposed`, the file is refused if every user of the system can read or change
 * it.
 */
export interface PasswordFileSource {
  readonly file: string
  readonly refuseExposed: boolean
}
/** The allowed PLAIN users; null allows no user. */
export type PasswordSource = PasswordFileSource | { passwords: ReadonlyMap<string, string> } | null
/** The allowed CURVE clients, by public key (40 characters of Z85); null allows no client. */
export type KeySource =
  | 'any'
  | { directory: string }
  | { keys: ReadonlyMap<string, ReadonlyMap<string, string>> }
  | null

/** A command for an agent. */
export type AgentCommand =
  /** Opens an agent. Its settings are applied before it handles the first request. */
  | { do: 'open'; lent: LentSocket; link: AgentLink | null; settings: readonly AgentSetting[] }
  /** The event loop iteration that opened the agent has ended. */
  | { do: 'started' }
  | { do: 'close' }
  /** Notifies all agents of the worker that a server has a new role; see `zap-servers.ts`. */
  | { do: 'role'; server: string; role: ServerRole | null }
  | AgentSetting

/** A command that changes how an agent decides. */
export type AgentSetting =
  | { do: 'allow' | 'deny'; address: string }
  | { do: 'plain'; domain: string; source: PasswordSource }
  | { do: 'curve'; domain: string; source: KeySource }
  | { do: 'verbose'; verbose: boolean }
  /**
   * Forwards requests that pass the agent's checks to the program. `timeout` is the wait for its reply in
   * milliseconds; null stops forwarding.
   */
  | { do: 'ask'; timeout: number | null }
  /**
   * Announces the domain of a `curveServer` before its keys are set. `timeout` limits the wait for its
   * handler, as in `ask`.
   */
  | { do: 'server'; domain: string; timeout: number | null }
  /** Removes the CURVE settings of a private domain after its socket has been closed. */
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
