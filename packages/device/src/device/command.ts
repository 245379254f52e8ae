// Runs the caller's own commands. The commands that this package adds need none of these checks.

import { Command } from '../session/analysis.ts'
import type { Session } from '../session/session.ts'
import { type DeviceError, InvalidDriver, InvalidTemplate } from '../target/errors.ts'
import type { Connection } from './connection.ts'
import type { CommandOptions } from './options.ts'
import type { Reply } from './reply.ts'

/** Matches a line that asks for help after a word. A bare `?` leaves nothing to run. */
const HELP_REQUEST = /\S +\?[ \t]*$/m
const HELP_MESSAGE =
  'A line ends with " ?". The device would print its help, and then run the line without that character. Ask for help in an interactive ssh or telnet client. If the "?" is part of a text, leave out the space'
const NO_STATUS_MESSAGE =
  'The shell reports no exit status, so a failed command would count as a success. Use exec(). To do without statuses, use the driver common for a login shell, or set newPrompt: true for the command that starts an inner one'

/** Why a line must not be sent. */
interface Obstacle {
  readonly type: typeof DeviceError
  readonly message: string
}

/**
 * Runs a command, as far as its lines can be sent safely.
 *
 * @throws InvalidTemplate if a router would run a request for help
 * @throws InvalidDriver if a shell reports no exit status
 */
export async function runCommand(
  connection: Connection,
  text: string,
  options: CommandOptions,
): Promise<Reply> {
  connection.endpoint.checkEncoding(text)
  const command = new Command(text)
  const session = await connection.open(options.signal, command)
  const toError = ({ type, message }: Obstacle, sent: string, delivered: boolean) =>
    new type(`${message}. ${sent} sent`, connection.endpoint.describeState(session, delivered))

  let obstacle = findObstacle(connection, session, text)
  if (obstacle !== null) throw toError(obstacle, 'Nothing was', false)

  // A line may start another program, so check each further line at the prompt where it would be typed
  const mayContinue = (line: string) => {
    obstacle = findObstacle(connection, session, line)
    return obstacle === null
  }
  const reply = await connection.run(command, { ...options, mayContinue })
  if (obstacle !== null) throw toError(obstacle, 'Only the lines before it were', true)
  return reply
}

function findObstacle(
  { profile, prompt, recording }: Connection,
  session: Session,
  text: string,
): Obstacle | null {
  if (recording) return null
  if (session.lacksStatus && text.trim() !== '' && !new Command(text).isLeaving)
    return { type: InvalidDriver, message: NO_STATUS_MESSAGE }

  // Other devices, such as projectors, take a "?" literally
  const isRouter = !session.isInShell && (profile.configuration !== null || /# ?$/.test(prompt))
  return isRouter && HELP_REQUEST.test(text) ? { type: InvalidTemplate, message: HELP_MESSAGE } : null
}
