import type { Output, RefusedStep } from '../session/session.ts'
import { AuthenticationFailed, type Circumstances, type DeviceError } from '../target/errors.ts'
import type { Profile } from './driver-choice.ts'
import { hideSecrets } from './hide-secrets.ts'
import { CommandFailed, Reply } from './reply.ts'
import { verdictOf } from './verdict.ts'

const INCOMPLETE = 'The command is not complete: a quote, a bracket or a block in it is not closed'
const DROPPED = 'The echo of the line lacks its characters outside ASCII'
/** Matches a line that gives the reason for a refusal. */
const REASON = /^ *%|error|fail|invalid|MINOR|MAJOR/i

/** The information about a device that is needed to build replies and errors. */
export interface Source {
  readonly name: string
  profile(): Profile
  /** Hides the device's secrets in a text. */
  readonly hide: (text: string) => string
  circumstances(): Circumstances
}

/** A command and its raw output. */
export interface Said {
  readonly command: string
  readonly output: Output
  /** In ms. */
  readonly duration: number
}

/** Builds a device's replies, and the errors for failed ones. */
export class Replies {
  readonly #source: Source

  constructor(source: Source) {
    this.#source = source
  }

  of({ command, output: { text, status, isComplete, isRefused }, duration }: Said): Reply {
    const ok = isComplete && !isRefused && (status ?? 0) === 0
    return this.#made({ command, text: isComplete ? text : INCOMPLETE, status, duration, ok })
  }

  /**
   * Builds the reply to a change, which is accepted, refused or unclear.
   *
   * @param remarks the caller's patterns for success
   */
  ofChange(said: Said, remarks?: readonly RegExp[]): Reply {
    const verdict = verdictOf(said, this.#source.profile(), remarks)
    const { lacksCharacters, status, text } = said.output
    if (verdict === 'accepted' && lacksCharacters && status === null)
      return this.#made({ ...this.of(said), text: `${text}\n${DROPPED}`.trim(), ok: false, unclear: true })
    const unclear = verdict === 'unclear' || verdict === 'likely refused'
    return this.#made({ ...this.of(said), ok: verdict === 'accepted', unclear })
  }

  isLikelyRefused(said: Said, remarks: readonly RegExp[]): boolean {
    return verdictOf(said, this.#source.profile(), remarks) === 'likely refused'
  }

  /**
   * Builds the reply to a step that reached its mode. The prompt proves success, so only text that looks like
   * an error makes it unclear.
   */
  ofStep(said: Said, remarks: readonly RegExp[]): Reply {
    const reply = this.ofChange(said, remarks)
    const unclear = !reply.ok && (!reply.unclear || /^ *%/m.test(reply.text))
    return this.#made({ ...reply, ok: !unclear, unclear })
  }

  /**
   * Builds the reply to a command that the caller runs in the mode `config`. It may be any command, so only
   * text that begins like an error makes it unclear.
   */
  ofLine(said: Said): Reply {
    const reply = this.ofChange(said)
    return reply.unclear && !/^%/m.test(reply.text) ? this.of(said) : reply
  }

  /**
   * Creates the error for a refused command.
   *
   * @param replies the replies to the earlier lines
   */
  refusal(reply: Reply, replies: readonly Reply[] = []): CommandFailed {
    const hidden = Reply.hidden(reply)
    const about = { ...this.#source.circumstances(), reply: hidden, replies: replies.map(Reply.hidden) }
    return new CommandFailed(messageOf(hidden), about)
  }

  /**
   * Returns the warning for an unclear reply. Secrets are also masked by pattern, because configuration lines
   * may contain unregistered ones.
   */
  warning(reply: Reply): string {
    const { command, text } = Reply.hidden(reply)
    const data = this.#source.profile().backup ?? {}
    const hidden = this.#made({
      ...reply,
      command: hideSecrets(command, data),
      text: hideSecrets(text, data),
    })
    return `${messageOf(hidden)}. Check whether the device has made the change`
  }

  refusedStep({ step, output }: RefusedStep): DeviceError {
    const error = this.refusal(
      this.of({ command: step.send, output: { ...output, isRefused: true }, duration: 0 }),
    )
    if (step.secret === undefined) return error
    const { name, stack, message, reply, replies, ...about } = error
    return new AuthenticationFailed(message, about)
  }

  #made(parts: ConstructorParameters<typeof Reply>[0]): Reply {
    const { name, profile, hide } = this.#source
    return new Reply(parts, { platforms: profile().platforms, hostname: name }, hide)
  }
}

function messageOf({ command, status, text, unclear }: Reply): string {
  if (unclear)
    return `The reply to ${JSON.stringify(command)} is unclear: ${JSON.stringify(text.trim().slice(0, 1000))}`
  const lines = text.slice(-4000).trim().split('\n')
  const said = (status === null && lines.findLast((line) => REASON.test(line))) || lines.at(-1)
  const reason = status === null ? '' : ` with exit status ${status}`
  return `${JSON.stringify(command)} failed${reason}${said ? `: ${said}` : ''}`
}
