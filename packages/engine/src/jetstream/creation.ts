// What the creation of streams and of consumers has in common.

import { ERROR_CODES, getErrorCode, isNotFound } from './server-errors.ts'

export async function findOrCreate<T>(find: () => Promise<T>, create: () => Promise<T>): Promise<T> {
  try {
    return await find()
  } catch (error) {
    if (!isNotFound(error)) throw error
  }
  // Creating fails if another program has just created the same stream or consumer with different options. So
  // call `find` again before reporting the error
  return create().catch((error) =>
    find().catch(() => {
      if (getErrorCode(error) !== ERROR_CODES.maxBytesRequired) throw error
      throw new Error('This NATS account requires a size limit for each stream. Set the maxBytes option', {
        cause: error,
      })
    }),
  )
}

export function toNanoseconds(milliseconds: number): number {
  return milliseconds * 1_000_000
}
