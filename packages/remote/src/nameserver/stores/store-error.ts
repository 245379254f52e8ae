import { RemoteError } from '../../common/errors.ts'

/** A store cannot be written or used; nothing has changed. `cause` is the system's error. */
export class StoreError extends RemoteError {
  /** The name of the error: `'ENOSPC'` when the disk is full, `'ELOCKED'` when another process has the file, … */
  readonly reason: string

  constructor(message: string, reason: string, options: ErrorOptions = {}) {
    super(message, { ...options, data: { reason } })
    this.reason = reason
  }

  /** @internal */
  static of(text: string, cause: unknown): StoreError {
    if (cause instanceof StoreError) return cause
    const { code, message } = cause as NodeJS.ErrnoException
    return new StoreError(`${text}: ${message}`, code ?? 'EIO', { cause })
  }
}
