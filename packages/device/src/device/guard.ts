import { queueOf } from './callers.ts'
import type { Warning } from './warnings.ts'

/**
 * Installs a guard that is called before anything is sent. If it throws, the command fails and the session
 * ends.
 */
export function guardDevice(device: object, guard: () => void): void {
  queueOf(device).connection.guard = guard
}

/** Closes the session at once, even while a command is running. */
export function hangUp(device: object): Promise<void> {
  return queueOf(device).connection.disconnect()
}

/** Runs `work`, and adds the device's warnings to a list instead of emitting them. */
export async function collectWarnings<T>(
  device: object,
  warnings: Warning[],
  work: () => Promise<T>,
): Promise<T> {
  const { connection } = queueOf(device)
  const before = connection.warnings.collected
  connection.warnings.collected = warnings
  try {
    return await work()
  } finally {
    connection.warnings.collected = before
  }
}
