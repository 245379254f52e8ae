import { Command } from '../session/analysis.ts'
import type { Output, Request } from '../session/command-runner.ts'
import type { Session } from '../session/session.ts'
import { DeviceError } from '../target/errors.ts'
import { isBlockInDoubt } from './blocks.ts'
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

export type RunOptions = CommandOptions & CallLimits & Pick<Request, 'mayContinue' | 'isText'>

/** The parts of a connection that {@link run} needs. */
interface Parts {
  readonly endpoint: Endpoint
  readonly replyFactory: ReplyFactory
  readonly trial: TrialTracker
  readonly uncommitted: UncommittedTracker
  readonly profile: Profile
  readonly mode: string | null
  readonly prompt: string
  readonly replaysLenientFormat: boolean
  open(signal: AbortSignal | undefined, command: Command): Promise<Session>
  exchange(command: Command, options: RunOptions): Promise<RawReply>
}

/** A line of a command, and the mode and prompt at which it is typed. */
interface TypedLine {
  readonly line: string
  readonly mode: string | null
  readonly prompt: string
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
  const locate = (line: string): TypedLine => ({ line, mode: connection.mode, prompt: connection.prompt })
  let typed = locate(command.lines[0] ?? '')
  let failed: Reply | null = null
  const mayContinue = (next: string, output: Output) => {
    uncommitted.recordLine(typed.line)
    failed = findFailure(connection, typed, { output, next })
    const isSent = failed === null && (options.mayContinue?.(next, output) ?? true)
    typed = locate(isSent ? next : '')
    return isSent
  }
  const raw = await connection.exchange(command, { ...options, mayContinue })

  // The program's next command may belong to a block that this one has not opened
  if (command.lines.length === 1) failed = findFailure(connection, typed, { output: raw.output })
  if (failed !== null) return replyFactory.forStopped(raw, failed)

  const reply = isLine ? replyFactory.forConfigCommand(raw) : replyFactory.forCommand(raw)
  if (!reply.ok) return reply
  if (raw.output.isCutShort) throw new DeviceError(CUT_SHORT_MESSAGE, endpoint.describeState(session, true))
  trial.recordCommand(text, connection.profile.configuration)
  uncommitted.recordLine(typed.line)
  return reply
}

/**
 * Returns the reply to a line in the mode `config` if no further line may follow it, as in `configure()`.
 * Otherwise returns null.
 */
function findFailure(
  { replyFactory, prompt: promptAfter, replaysLenientFormat }: Parts,
  { line, mode, prompt: promptBefore }: TypedLine,
  { output, next }: { output: Output; next?: string },
): Reply | null {
  if (mode !== 'config' || OPERATIONAL_PREFIX.test(line) || replaysLenientFormat) return null
  // A shell's exit status needs no second opinion
  if (output.status !== null || !output.isComplete) return null

  const raw = { command: line, output, duration: 0 }
  const reply = replyFactory.forChange(raw)
  if (!reply.unclear) return reply.ok ? null : reply
  if (replyFactory.isLikelyRefused(raw, [])) return reply
  return isBlockInDoubt({ line, promptBefore, promptAfter }, next) ? reply : null
}
