import { diff } from '../config/configuration.ts'
import { configurationOf } from './configuration-lines.ts'
import type { Connection } from './connection.ts'
import { inMode } from './in-mode.ts'

/** Resolves to the lines that turn the device's running configuration into the wanted one. */
export async function difference(connection: Connection, wanted: string): Promise<string[]> {
  const configuration = await configurationOf(connection)
  const { behaviour } = connection.profile
  const running = await inMode(connection, behaviour.start, () => connection.run(configuration.show, {}))
  if (!running.ok) throw connection.replies.refusal(running)
  return diff(running.text, wanted, configuration)
}

/** The arrays that `diff` has returned. */
const differences = new WeakSet<readonly string[]>()

/** Marks lines as a result of `diff`. */
export function asDifference(lines: string[]): string[] {
  differences.add(lines)
  return lines
}

/**
 * Copies the lines passed to `configure`. An empty result of `diff` becomes `''`, because `[]` would confirm
 * a trial commit.
 */
export function linesFrom(text: string | readonly string[]): string | readonly string[] {
  if (!Array.isArray(text)) return text
  return text.length === 0 && differences.has(text) ? '' : [...text]
}
