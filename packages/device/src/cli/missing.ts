import { UsageError } from './ending.ts'

/**
 * Rethrows an import error. If an optional package is missing, throws an error that says what to install
 * instead.
 */
export function explainMissing(error: unknown): never {
  const isMissing = error instanceof Error && 'code' in error && error.code === 'ERR_MODULE_NOT_FOUND'
  if (!isMissing) throw error
  throw new UsageError('Agents need two more packages. Run npm install czmq @czmq/remote')
}
