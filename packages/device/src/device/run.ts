import { Command } from '../session/analysis.ts'
import type { Request } from '../session/command-runner.ts'
import type { Session } from '../session/session.ts'
import { DeviceError } from '../target/errors.ts'
import type { Profile } from './driver-choice.ts'
import type { Endpoint } from './endpoint.ts'
import type { CallLimits, CommandOptions } from './options.ts'
import type { RawReply, ReplyFactory } from './replies.ts'
import type { Reply } from './reply.ts'
import type { TrialTracker } from './trial.ts'
import type { UncommittedTracker } from './uncommitted.ts'

/** Matches the prefixes that run an operational command from within the mode `config`. */
const OPERATIONAL_PREFIX = /^\s*(do|run)\s/
const CUT_SHORT_MESSAGE =
  'A line has ended the inner shell that this script had started, so the remaining lines were not sent. To go on in the outer shell, write exit on a line of its own. To keep the inner shell, put its lines in parentheses'

export type RunOptions = CommandOptions & CallLimits & Pick<Request, 'mayContinue'>

/** The parts of a connection that {@link run} needs. */
interface Parts {
  readonly endpoint: Endpoint
  readonly replyFactory: ReplyFactory
  readonly trial: TrialTracker
  readonly uncommitted: UncommittedTracker
  readonly profile: Profile
  readonly mode: string | null
  open(signal: AbortSignal | undefined, command: Command): Promise<Session>
  exchange(command: Command, options: RunOptions): Promise<RawReply>
}

/** Runs a command, judges its reply, and records its effect on a candidate configuration or trial commit. */
export async function run(connection: Parts, given: Command | string, options: RunOptions): Promise<Reply> {
  const { endpoint, replyFactory, trial, uncommitted } = connection
  const command = typeof given === 'string' ? new Command(given) : given
  const { text } = command
  endpoint.checkEncoding(text)
  const session = await connection.open(options.signal, command)
  const isLine = connection.mode === 'config' && !OPERATIONAL_PREFIX.test(text)

  // A further line is reached only if the previous one has succeeded
  let [line = ''] = command.lines
  const mayContinue = (next: string) => {
    uncommitted.recordLine(line)
    const isSent = options.mayContinue?.(next) ?? true
    line = isSent ? next : ''
    return isSent
  }
  const raw = await connection.exchange(command, { ...options, mayContinue })

  const reply = isLine ? replyFactory.forConfigCommand(raw) : replyFactory.forCommand(raw)
  if (!reply.ok) return reply
  if (raw.output.isCutShort) throw new DeviceError(CUT_SHORT_MESSAGE, endpoint.describeState(session, true))
  trial.recordCommand(text, connection.profile.configuration)
  uncommitted.recordLine(line)
  return reply
}
