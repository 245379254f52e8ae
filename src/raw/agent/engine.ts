import type { PollItem } from '../types.ts'

/** The work that is specific to one kind of agent. None of its methods may block. */
export interface Engine {
  /** Carries out a command. `end` closes its sockets. */
  command: (name: string, args: unknown[]) => unknown
  /** Does the work that is possible without waiting; returns false if there was none. */
  work: () => boolean
  /** Returns the items to poll besides the control socket, and the longest wait in milliseconds. */
  pollRequest: () => { items: PollItem[]; most: number }
}
