import { RemoteError } from '../common/errors.ts'
import { isError } from '../common/realms.ts'

/** What services and the system say in a line; everything else is a mistake of ours, whose stack helps. */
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
