import type { Output } from '../session/command-runner.ts'
import type { RefusedStep } from '../session/mode-steps.ts'
import { AuthenticationFailed, type Circumstances, type DeviceError } from '../target/errors.ts'
import type { Profile } from './driver-choice.ts'
import { hideSecrets } from './hide-secrets.ts'
import { CommandFailed, Reply } from './reply.ts'
import { hasDeclaredSuccess, judgeReply } from './verdict.ts'

const INCOMPLETE_MESSAGE = 'The command is not complete: a quote, a bracket or a block in it is not closed'
const DROPPED_CHARACTERS_MESSAGE = 'The non-ASCII characters of the line are missing from its echo'
/** Matches a line that gives the reason for a refusal. */
const REASON_LINE = /^ *%|error|fail|invalid|MINOR|MAJOR/i

/** The information about a device that is needed to build replies and errors. */
export interface ReplyContext {
  readonly name: string
  profile(): Profile
  /** Hides the device's secrets in a text. */
  readonly hide: (text: string) => string
  circumstances(): Circumstances
}

/** A command and its raw output. */
export interface RawReply {
  readonly command: string
  readonly output: Output
  /** The time that the command took, in ms. */
  readonly duration: number
}

/** Builds a device's replies, and the errors for failed ones. */
export class ReplyFactory {
  readonly #context: ReplyContext
  #hasWarnedOfRemarks = false

  constructor(source: ReplyContext) {
    this.#context = source
  }

  forCommand({ command, output: { text, status, isComplete, isRefused }, duration }: RawReply): Reply {
    const ok = isComplete && !isRefused && (status ?? 0) === 0
    return this.#create({ command, text: isComplete ? text : INCOMPLETE_MESSAGE, status, duration, ok })
  }

  /**
   * Builds the reply to a change, which is accepted, refused or unclear.
   *
   * @param remarks the caller's patterns for success
   */
  forChange(raw: RawReply, remarks?: readonly RegExp[]): Reply {
    const verdict = judgeReply(raw, this.#context.profile(), remarks)
    const { lacksCharacters, status, text } = raw.output
    if (verdict === 'accepted' && lacksCharacters && status === null)
      return this.#create({
        ...this.forCommand(raw),
        text: `${text}\n${DROPPED_CHARACTERS_MESSAGE}`.trim(),
        ok: false,
        unclear: true,
      })
    const unclear = verdict === 'unclear' || verdict === 'likely refused'
    return this.#create({ ...this.forCommand(raw), ok: verdict === 'accepted', unclear })
  }

  /**
   * Like {@link forChange}, for a call that does not specify how to treat unclear replies. A custom
   * driver without `remarks` cannot recognise harmless messages. With such a driver, an unclear reply
   * counts as `ok` unless it matches `likelyRefusals`.
   */
  forPlainChange(raw: RawReply, remarks: readonly RegExp[] = []): Reply {
    const reply = this.forChange(raw, remarks)
    const profile = this.#context.profile()
    if (!reply.unclear || !profile.lacksRemarks || judgeReply(raw, profile, remarks) !== 'unclear')
      return reply
    return this.#create({ ...reply, ok: true, unclear: !hasDeclaredSuccess(raw, profile) })
  }

  /**
   * Returns the warning for an unclear reply, or null if no warning is due. If unclear replies count as `ok`
   * (see `forPlainChange`), only the first such reply gets a warning.
   */
  takeWarning(reply: Reply): string | null {
    if (!reply.unclear || (reply.ok && this.#hasWarnedOfRemarks)) return null
    if (!reply.ok) return this.describeUnclear(reply)
    this.#hasWarnedOfRemarks = true
    return `${this.describeUnclear(reply)}. Such replies count as ok without further warnings, until the driver ${this.#context.profile().name} declares its remarks`
  }

  isLikelyRefused(raw: RawReply, remarks: readonly RegExp[]): boolean {
    return judgeReply(raw, this.#context.profile(), remarks) === 'likely refused'
  }

  /**
   * Builds the reply to a command that has switched the mode. The new prompt proves that the switch
   * succeeded, so the reply is unclear only if its text looks like an error.
   */
  forStep(raw: RawReply, remarks: readonly RegExp[]): Reply {
    const reply = this.forChange(raw, remarks)
    const unclear = !reply.ok && (!reply.unclear || /^ *%/m.test(reply.text))
    return this.#create({ ...reply, ok: !unclear, unclear })
  }

  /**
   * Builds the reply to a command that the caller runs in the mode `config`. Such a command may print
   * ordinary output, so unknown text makes the reply unclear only if a line begins with "%".
   */
  forConfigCommand(raw: RawReply): Reply {
    const reply = this.forPlainChange(raw)
    return reply.unclear && !/^%/m.test(reply.text) ? this.forCommand(raw) : reply
  }

  /**
   * Creates the error for a refused command.
   *
   * @param replies the replies to the earlier lines
   */
  refusalError(reply: Reply, replies: readonly Reply[] = []): CommandFailed {
    const hidden = Reply.hidden(reply)
    const about = { ...this.#context.circumstances(), reply: hidden, replies: replies.map(Reply.hidden) }
    return new CommandFailed(describeFailure(hidden), about)
  }

  /**
   * Returns the warning for an unclear reply. Besides the device's known secrets, it masks text that looks
   * like a secret, because a configuration line may contain a new password.
   */
  describeUnclear(reply: Reply): string {
    const { command, text } = Reply.hidden(reply)
    const data = this.#context.profile().backup ?? {}
    const hidden = this.#create({
      ...reply,
      command: hideSecrets(command, data),
      text: hideSecrets(text, data),
    })
    return `${describeFailure(hidden)}. Check whether the device has made the change`
  }

  refusedStepError({ step, output }: RefusedStep): DeviceError {
    const error = this.refusalError(
      this.forCommand({ command: step.send, output: { ...output, isRefused: true }, duration: 0 }),
    )
    if (step.secret === undefined) return error
    const { name, stack, message, reply, replies, ...about } = error
    return new AuthenticationFailed(message, about)
  }

  #create(parts: ConstructorParameters<typeof Reply>[0]): Reply {
    const { name, profile, hide } = this.#context
    return new Reply(parts, { platforms: profile().platforms, hostname: name }, hide)
  }
}

function describeFailure({ command, status, text, unclear }: Reply): string {
  if (unclear)
    return `The reply to ${JSON.stringify(command)} is unclear: ${JSON.stringify(text.trim().slice(0, 1000))}`
  const lines = text.slice(-4000).trim().split('\n')
  const reason = (status === null && lines.findLast((line) => REASON_LINE.test(line))) || lines.at(-1)
  const exit = status === null ? '' : ` with exit status ${status}`
  return `${JSON.stringify(command)} failed${exit}${reason ? `: ${reason}` : ''}`
}
