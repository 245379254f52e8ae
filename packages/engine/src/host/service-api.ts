// The @czmq/remote interface between programs and hosts on other machines.

import type { Languages } from './machine.ts'
import type { EngineStatus } from './shared-engine.ts'
import type { TaskCounts } from './task-metrics.ts'
import type { Usage } from './usage.ts'

/** The name of the interface that hosts provide. */
export const ENGINES_INTERFACE = 'org.czmq.engines'

/** The options of an attachment, which is one program's connection to a host. */
export interface AttachOptions {
  /**
   * Identifies the attachment. A program reuses the id after a lost connection, which makes the host stop the
   * engines of the lost attachment.
   */
  id: string
  /** The name of a set of shared engines that outlive their programs. */
  session?: string
}

/** The status of one engine on a host. */
export interface HostedEngine extends EngineStatus, Usage {
  /** The name of the engine's session; empty if the engine belongs to a single program. */
  session: string
}

/** The data that a host registers with nameservers. */
export interface HostData {
  languages: Languages
  /** The maximum number of engines per program. */
  count: number
  processors: number
  /** The machine's total memory in bytes. */
  memory: number
}

/** The description and current activity of a host. */
export interface HostStatus extends HostData {
  service: string
  tags: string[]
  engines: HostedEngine[]
  /** The task counts since the host started. */
  tasks: TaskCounts
}

/** The methods that a host provides. */
export interface EnginesApi {
  /** Takes a byte stream of messages to the engines, and returns a byte stream of their replies. */
  attach(options: AttachOptions, messages: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array>
  status(): HostStatus
  /** Stops a session's engines. Returns false if the session does not exist. */
  end(session: string): boolean
}
