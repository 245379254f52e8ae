// Streams of messages from a PUSH in one process to a PULL in another.

import { ANY_PORT, type Contestants, cProgram } from './contestants.ts'
import { mapValues, type Plan, type Runner } from './method/compare.ts'
import { createRunner, start } from './method/programs.ts'

/** Describes the messages that are sent for one row of a table. */
export interface Flow extends Plan {
  /** The size of each frame in bytes. */
  size: number
  /** The number of frames in each message. */
  parts?: number
  endpoint?: string
}

/** The ends at which a contestant runs. Any other end is a C program. */
export type Role = 'receives' | 'sends' | 'both'

/** The usual sizes. Turns of large messages are longer, so that each includes garbage collections. */
export const SIZES = {
  '32 B': { size: 32, warmUp: 200_000 },
  '1 KiB': { size: 1024, warmUp: 100_000 },
  '64 KiB': { size: 2 ** 16, turnMs: 200 },
  '1 MiB': { size: 2 ** 20, warmUp: 1000, turnMs: 200 },
} satisfies Record<string, Flow>

/** For each contestant, returns a function that starts the sender and the receiver. */
export function flowStarters(
  all: Contestants,
  role: Role,
  flow: Flow,
): Record<string, () => Promise<Required<Runner>>> {
  const { size, parts = 1, endpoint = ANY_PORT } = flow
  const c = cProgram('throughput', 'zmq')
  return mapValues(all, (program) => async () => {
    const pull = start(role === 'sends' ? c : program, 'pull', size, parts, endpoint)
    const push = start(role === 'receives' ? c : program, 'push', size, parts, await pull.line())
    return createRunner([pull, push])
  })
}
