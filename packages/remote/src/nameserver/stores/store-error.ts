import { RemoteError } from '../../common/errors.ts'

/**
 * The error for a store that cannot be opened or written. The store is unchanged. `cause` is the system
 * error.
 */
export class StoreError extends RemoteError {
  /**
   * The error code, such as `'ENOSPC'` if the disk is full, or `'ELOCKED'` if another process uses the file.
   */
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
