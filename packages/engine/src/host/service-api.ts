// What hosts and programs on different machines ask of each other by @czmq/remote.

import type { Languages } from './machine.ts'
import type { EngineStatus } from './shared-engine.ts'
import type { TaskCounts } from './task-metrics.ts'
import type { Usage } from './usage.ts'

/** The interface by which programs use the engines of a host. */
export const ENGINES = 'org.czmq.engines'

/** How a program uses a host. */
export interface AttachOptions {
  /** Tells this use from others. One that was lost has the same id when it begins anew, and the engines of the lost one end. */
  id: string
  /** The name of engines that programs share, and that outlive them. */
  session?: string
}

/** An engine of a host. */
export interface HostedEngine extends EngineStatus, Usage {
  /** Empty for engines of a single program. */
  session: string
}

/** What a host tells nameservers. */
export interface HostData {
  languages: Languages
  /** So many engines each program can have. */
  count: number
  processors: number
  /** Bytes. */
  memory: number
}

/** What a host is, and does. */
export interface HostStatus extends HostData {
  service: string
  tags: string[]
  engines: HostedEngine[]
  /** Since the host started. */
  tasks: TaskCounts
}

/** What a host does for programs. */
export interface EnginesApi {
  /** Messages to engines, and those of engines, as streams of bytes. */
  attach(options: AttachOptions, messages: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array>
  status(): HostStatus
  /** Ends the engines of a session; false if there is none of that name. */
  end(session: string): boolean
}
