import { RemoteError } from '../common/errors.ts'
import { isError } from '../common/realms.ts'

/**
 * Formats remote and system errors as one line. Any other error is probably a bug, so its stack is printed.
 */
export function describeError(error: unknown): string {
  if (!isError(error)) return String(error)
  if (error instanceof RemoteError) return describeRemoteError(error)
  return 'code' in error ? error.message : (error.stack ?? error.message)
}

function describeRemoteError({ name, type, code, message, data }: RemoteError): string {
  const label = name === 'RemoteError' ? `${type} ${code}` : name
  return `${label}: ${message}${data === undefined ? '' : ` ${stringifyData(data)}`}`
}

function stringifyData(data: unknown): string {
  try {
    return JSON.stringify(data) ?? ''
  } catch {
    return ''
  }
}
