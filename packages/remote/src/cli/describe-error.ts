import { ConfigurationError, RemoteError } from '../common/errors.ts'
import { isError } from '../common/realms.ts'

/**
 * The library's error messages refer to its options. This table maps such messages to the command-line flags
 * that set those options. The first match applies.
 */
const FLAGS_BY_MESSAGE: readonly (readonly [RegExp, string])[] = [
  [/gateway a key, or tls.*insecure/, '--pyro-key or --insecure'],
  [/gateway a key.*insecure/, '--http-key or --insecure'],
  [/insecure: true/, '--certificate or --insecure'],
  [/Set clients to/, '--clients or --rules'],
  [/Set advertise/, '--advertise'],
  [/option clients/, '--clients with --certificate'],
  [/option authentication/, '--policy or --authenticator'],
  [/gateway a key, or tls/, '--pyro-key'],
  [/gateway a key/, '--http-key'],
  [/origins in cors/, '--http-key or --http-cors'],
  [/write it in cors/, '--http-cors'],
]

/**
 * Formats remote and system errors as one line. Any other error is probably a bug, so its stack is printed.
 */
export function describeError(error: unknown): string {
  if (!isError(error)) return String(error)
  if (error instanceof ConfigurationError) return `${describeRemoteError(error)}${suggestFlags(error)}`
  if (error instanceof RemoteError) return describeRemoteError(error)
  return 'code' in error ? error.message : (error.stack ?? error.message)
}

function suggestFlags({ message }: ConfigurationError): string {
  const flags = FLAGS_BY_MESSAGE.find(([pattern]) => pattern.test(message))?.[1]
  return flags === undefined ? '' : ` (use ${flags})`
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
