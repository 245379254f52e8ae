import type { PollItem } from '../types.ts'

/**
 * The work that an agent thread does: forwarding messages as a proxy, or running a gossip node. None of these
 * methods may block.
 */
export interface Engine {
  /** Runs a command. The command `end` closes the engine's sockets. */
  command: (name: string, args: unknown[]) => unknown
  /** Does any work that is possible without waiting. Returns false if there was none. */
  work: () => boolean
  /** Returns the items to poll in addition to the control socket, and the poll timeout in milliseconds. */
  pollRequest: () => { items: PollItem[]; timeout: number }
}
