// Describes the exit of an engine's process, for the messages of errors.

import type { DeathBody } from '../message/message.ts'

/** How a process ended, and its last output. */
export type Exit = Omit<DeathBody, 'final' | 'begun'>

/**
 * Returns the stderr line that best explains an exit. After a fatal error, Node.js prints its version or a
 * native stack, which is skipped.
 */
export function findExitReason(output: string): string | undefined {
  const lines = output.split('\n')
  const last = lines.at(-1)
  if (last === undefined || !/^Node\.js v|^\s*\d+: 0x/.test(last)) return last
  return lines.findLast((line) => /^(?:FATAL ERROR|\w*Error\b.*): /.test(line)) ?? last
}

/** Describes how a process ended, as in "ended with exit code 1". */
export function describeExit({ signal, exitCode, wasKilledExternally }: Exit): string {
  if (signal === null) return `ended with exit code ${exitCode}`
  return `was ended by ${signal}${wasKilledExternally ? ' (usually for lack of memory)' : ''}`
}
