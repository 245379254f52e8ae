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
