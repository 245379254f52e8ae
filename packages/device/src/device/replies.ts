import { hasLine } from '../session/refusal.ts'
import type { Output, RefusedStep } from '../session/session.ts'
import { AuthenticationFailed, type Circumstances, type DeviceError } from '../target/errors.ts'
import type { Profile } from './driver-choice.ts'
import { CommandFailed, Reply } from './reply.ts'

const INCOMPLETE = 'The command is not complete: a quote, a bracket or a block in it is not closed'
/** A line that says why a device has refused a command. */
const REASON = /^ *%|error|fail|invalid|MINOR|MAJOR/i

/** What replies and their errors need to know about a device. */
export interface Source {
  readonly name: string
  profile(): Profile
  /** Hides the device's secrets in a text. */
  readonly hide: (text: string) => string
  circumstances(): Circumstances
}

/** Makes the replies of a device, and the errors for those that are not `ok`. */
export class Replies {
  readonly #source: Source

  constructor(source: Source) {
    this.#source = source
  }

  of(command: string, { text, status, isComplete, isRefused }: Output, duration: number): Reply {
    const ok = isComplete && !isRefused && (status ?? 0) === 0
    return this.#made({ command, text: isComplete ? text : INCOMPLETE, status, duration, ok })
  }

  /** The same reply to a line of a configuration, which a device has more ways to refuse. */
  asLine(reply: Reply): Reply {
    const refusals = this.#source.profile().configuration?.refusals ?? []
    return reply.ok && hasLine(reply.text.split('\n'), refusals) ? this.#made({ ...reply, ok: false }) : reply
  }

  /** @param replies those of the lines before it */
  refusal(reply: Reply, replies: readonly Reply[] = []): CommandFailed {
    const hidden = Reply.hidden(reply)
    const about = { ...this.#source.circumstances(), reply: hidden, replies: replies.map(Reply.hidden) }
    return new CommandFailed(messageOf(hidden), about)
  }

  refusedStep({ step, output }: RefusedStep): DeviceError {
    const error = this.refusal(this.of(step.send, { ...output, isRefused: true }, 0))
    if (step.secret === undefined) return error
    const { name, stack, message, reply, replies, ...about } = error
    return new AuthenticationFailed(message, about)
  }

  #made(parts: ConstructorParameters<typeof Reply>[0]): Reply {
    const { name, profile, hide } = this.#source
    return new Reply(parts, { platforms: profile().names, hostname: name }, hide)
  }
}

function messageOf({ command, status, text }: Reply): string {
  const lines = text.slice(-4000).trim().split('\n')
  const said = (status === null && lines.findLast((line) => REASON.test(line))) || lines.at(-1)
  const reason = status === null ? '' : ` with exit status ${status}`
  return `${JSON.stringify(command)} failed${reason}${said ? `: ${said}` : ''}`
}
