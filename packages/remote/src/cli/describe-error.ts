import { RemoteError } from '../common/errors.ts'
import { isError } from '../common/realms.ts'

/**
 * Formats remote and system errors as one line. Any other error is probably a bug, so its stack is printed.
 */
export function describeError(error: unknown): string {
  if (!isError(error)) return String(error)
  if (error instanceof RemoteError) return remote(error)
  return 'code' in error ? error.message : (error.stack ?? error.message)
}

function remote({ name, type, code, message, data }: RemoteError): string {
  const what = name === 'RemoteError' ? `${type} ${code}` : name
  return `${what}: ${message}${data === undefined ? '' : ` ${text(data)}`}`
}

function text(data: unknown): string {
  try {
    return JSON.stringify(data) ?? ''
  } catch {
    return ''
  }
}
