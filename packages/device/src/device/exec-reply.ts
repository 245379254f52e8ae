import { type Platform, Reply, type ReplyParts } from './reply.ts'

type Fields = Pick<ExecReply, 'command' | 'stdout' | 'stderr' | 'status' | 'duration'>

/** The result of `exec()`. Its `text` is `stdout` without the final line break. */
export class ExecReply extends Reply {
  /** The command's complete stdout. Empty if the `stdout` option was given. */
  override readonly stdout: string
  /** Everything that the command wrote to stderr. Empty if the `stderr` option was given. */
  override readonly stderr: string

  /** @internal */
  constructor(fields: Fields, device: Platform) {
    const { stdout, stderr, status } = fields
    const text = stdout.slice(0, -2) + stdout.slice(-2).replace(/\r?\n$/, '')
    super({ ...fields, text, ok: status === 0, unclear: status === null }, device)
    this.stdout = stdout
    this.stderr = stderr
  }
}

/** Returns the fields from which another process can rebuild a reply of any kind. */
export function serializeReply(reply: Reply): ReplyParts {
  const parts = Reply.partsOf(reply)
  return reply instanceof ExecReply
    ? { ...parts, text: '', stdout: reply.stdout, stderr: reply.stderr }
    : parts
}

/** Rebuilds the reply of `exec()` from the result of {@link serializeReply}. */
export function rebuildExecReply({ platform, stdout = '', stderr = '', ...parts }: ReplyParts): ExecReply {
  return new ExecReply({ ...parts, stdout, stderr }, platform)
}
