/** The codes of temporary errors: a lack of descriptors or memory, or a disk failure. */
const TRANSIENT_CODES = new Set<unknown>(['EMFILE', 'ENFILE', 'ENOMEM', 'EAGAIN', 'EIO'])

/**
 * The allowed clients cannot be read at the moment. The client should retry, whereas a rejection would be
 * final.
 */
export class TemporaryFailure extends Error {}

/** Whether an error is temporary, and not a problem with the file itself. */
export function isTransient(error: unknown): boolean {
  return TRANSIENT_CODES.has((error as NodeJS.ErrnoException).code)
}
