import { type Circumstances, DeviceError } from '../target/errors.ts'
import { rowsOf } from '../textfsm/folder.ts'

/** What the templates for a device are found by. */
export interface Platform {
  readonly platforms: readonly string[]
  readonly hostname: string
}

/** Older agents send no `unclear`. */
type Fields = Omit<Reply, 'toString' | 'rows' | 'unclear'> & { readonly unclear?: boolean }

/** What a {@link Reply} is made of. */
export interface ReplyParts extends Fields {
  readonly platform: Platform
}

/** All about one command. */
export class Reply {
  readonly command: string
  /** What it printed, without echo, prompt and escape sequences. */
  readonly text: string
  /** `false` if the device refused the command, its exit status is not 0, or the reply is unclear. */
  readonly ok: boolean
  /** `true` if the reply to a change is neither a known remark nor a known refusal. The device may or may not have made the change. */
  readonly unclear: boolean
  /** The exit status, if a shell ran the command; otherwise null. */
  readonly status: number | null
  /** In ms. */
  readonly duration: number

  readonly #device: Platform
  readonly #hide: (text: string) => string

  /** @param hide hides the secrets of the device in a text */
  constructor(
    { command, text, ok, unclear = false, status, duration }: Fields,
    device: Platform,
    hide: (text: string) => string = (shown) => shown,
  ) {
    this.#device = device
    this.#hide = hide
    this.command = command
    this.text = text
    this.ok = ok
    this.unclear = unclear
    this.status = status
    this.duration = duration
  }

  /**
   * The rows that a template of TextFSM finds in the output. Without one, it is that of ntc-templates for the platform and the command,
   * in the folder `NTC_TEMPLATES_DIR`.
   *
   * @throws InvalidTemplate if there is none, if it is wrong, or if it does not fit the output
   */
  rows<Row = Record<string, string | string[]>>(template?: string): Row[] {
    return rowsOf(this.text, { ...this.#device, command: this.command }, template) as Row[]
  }

  /** Returns {@link text}. */
  toString(): string {
    return this.text
  }

  /** The same without secrets, for errors and reports of failures. @internal */
  static hidden(reply: Reply): Reply {
    const hide = reply.#hide
    return new Reply({ ...reply, command: hide(reply.command), text: hide(reply.text) }, reply.#device, hide)
  }

  /** What another process needs to make the same reply. @internal */
  static partsOf(reply: Reply): ReplyParts {
    const { command, text, ok, unclear, status, duration } = reply
    return { command, text, ok, unclear, status, duration, platform: reply.#device }
  }
}

/** The device refused a command, or its exit status is not 0. */
export class CommandFailed extends DeviceError {
  readonly reply: Reply
  /** The replies to the lines before it, if it was a line of a configuration. */
  readonly replies: readonly Reply[]

  constructor(message: string, about: Circumstances & { reply: Reply; replies?: readonly Reply[] }) {
    super(message, about)
    this.reply = about.reply
    this.replies = about.replies ?? []
  }
}
