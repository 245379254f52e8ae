import { CzmqError } from '../../../src/index.ts'
import { CallersError } from './hostile.ts'

/**
 * Matches the errors that hostile values themselves throw on access. Like a getter's error, they propagate
 * unchanged.
 */
const OWN =
  /on a proxy that has been revoked|^this is not a typed array|on a detached ArrayBuffer|^Class constructors cannot be invoked/

/**
 * Returns null if a thrown value or rejection reason is identifiable, and otherwise describes the problem.
 */
export function findErrorProblem(error: unknown): string | null {
  if (error instanceof CallersError) return null
  if (!(error instanceof Error)) return `threw no Error but a ${typeof error}`
  if (error instanceof CzmqError)
    return error.code === 'UNKNOWN' ? `threw an unknown errno: ${error.stack} ${error.cause}` : null
  if (error.name === 'AbortError' || error.name === 'TimeoutError') return null
  if (OWN.test(error.message)) return null
  const code: unknown = Reflect.get(error, 'code')
  return typeof code === 'string' && code !== ''
    ? null
    : `threw an error without code: ${error.stack ?? error}`
}
