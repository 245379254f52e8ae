import { diff } from '../config/configuration.ts'
import { configurationOf } from './configuration-lines.ts'
import type { Connection } from './connection.ts'
import { inMode } from './in-mode.ts'

/** The lines that lead from the configuration that runs to the wanted one. */
export async function difference(connection: Connection, wanted: string): Promise<string[]> {
  const configuration = await configurationOf(connection)
  const { behaviour } = connection.profile
  const running = await inMode(connection, behaviour.start, () => connection.run(configuration.show, {}))
  if (!running.ok) throw connection.replies.refusal(running)
  return diff(running.text, wanted, configuration)
}

/** The results of `diff`. */
const differences = new WeakSet<readonly string[]>()

/** Marks lines as a result of `diff`. */
export function asDifference(lines: string[]): string[] {
  differences.add(lines)
  return lines
}

/** A copy of what `configure` was given. `[]` confirms a trial commit, but a `diff` that finds nothing does not ask for that. */
export function linesFrom(text: string | readonly string[]): string | readonly string[] {
  if (!Array.isArray(text)) return text
  return text.length === 0 && differences.has(text) ? '' : [...text]
}
