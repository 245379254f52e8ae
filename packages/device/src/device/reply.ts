import { type Circumstances, DeviceError } from '../target/errors.ts'
import { parseRows } from '../textfsm/folder.ts'

/** The names by which a device's TextFSM templates are looked up. */
export interface Platform {
  readonly platforms: readonly string[]
  readonly hostname: string
}

/** The data fields of a reply. */
type Fields = Omit<Reply, 'toString' | 'rows'>

/** The serialisable fields of a {@link Reply}. */
export interface ReplyParts extends Fields {
  readonly platform: Platform
}

/** The result of one command. */
export class Reply {
  /** The command that was sent. */
  readonly command: string
  /** The output, without echo, prompt and escape sequences. */
  readonly text: string
  /** `false` if the device refused the command, the exit status is not 0, or the reply is `unclear`. */
  readonly ok: boolean
  /**
   * `true` if the reply to a change is neither a known remark nor a known refusal. The device may or may not
   * have made the change.
   */
  readonly unclear: boolean
  /** The exit status, if a shell ran the command; otherwise null. */
  readonly status: number | null
  /** The time that the command took, in ms. */
  readonly duration: number
  /** The command's stdout, if it ran through `exec()`. */
  declare readonly stdout?: string
  /** The command's stderr, if it ran through `exec()`. */
  declare readonly stderr?: string

  readonly #device: Platform
  readonly #hide: (text: string) => string

  /** Creates a reply from its fields. `hide` masks the device's secrets in a text. */
  constructor(
    { command, text, ok, unclear, status, duration }: Fields,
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
   * Parses the output into rows with a TextFSM template. By default, the template for the platform and
   * command is taken from ntc-templates, in the folder `NTC_TEMPLATES_DIR`.
   *
   * @throws InvalidTemplate if the template is missing or invalid, or does not fit the output
   */
  rows<Row = Record<string, string | string[]>>(template?: string): Row[] {
    return parseRows(this.text, { ...this.#device, command: this.command }, template) as Row[]
  }

  /** Returns {@link text}. */
  toString(): string {
    return this.text
  }

  /** Returns a copy without secrets, for errors and failure reports. @internal */
  static hidden(reply: Reply): Reply {
    const hide = reply.#hide
    return new Reply({ ...reply, command: hide(reply.command), text: hide(reply.text) }, reply.#device, hide)
  }

  /** Returns the fields from which another process can rebuild the reply. @internal */
  static partsOf(reply: Reply): ReplyParts {
    const { command, text, ok, unclear, status, duration } = reply
    return { command, text, ok, unclear, status, duration, platform: reply.#device }
  }
}

/** The device refused a command, or its exit status is not 0. */
export class CommandFailed extends DeviceError {
  /** The reply to the failed command, with secrets hidden. */
  readonly reply: Reply
  /** The replies to the earlier lines, if the command was a configuration line. */
  readonly replies: readonly Reply[]

  constructor(message: string, about: Circumstances & { reply: Reply; replies?: readonly Reply[] }) {
    super(message, about)
    this.reply = about.reply
    this.replies = about.replies ?? []
  }
}
