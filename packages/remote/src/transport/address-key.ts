// Resolves the key in an address that a user has written: `tcp://10.0.0.2:2012#<key>`, or `#<path of the
// public certificate>`. Never pass an address from a peer to these functions, because the peer could make
// them read any file.

import { existsSync, readFileSync, statSync } from 'node:fs'
import { zcert } from 'czmq'
import { looksLikeKey } from '../../../shared/src/private-keys.ts'
import { ConfigurationError } from '../common/errors.ts'

const KEY_PATTERN = /^[\da-zA-Z.\-:+=^!/*?&<>()[\]{}@%$#]{40}$/
/** Matches text that looks like a path. Random keys nearly always contain other characters. */
const PATH_PATTERN = /^(?:[a-z]:)?[\w.\-/\\~ ]+$/i
/** The maximum size of a file that contains only a key. A certificate is larger. */
const MAX_KEY_FILE_BYTES = 48

/**
 * Trims an address and its key, and replaces a certificate path by its key.
 *
 * @throws {@link ConfigurationError} if the text after `#` is neither a key nor a certificate's path.
 */
export function resolveKey(given: string): string {
  const [, before, after = ''] = /^([^#]*)#(.*)$/s.exec(given) ?? []
  if (before === undefined) return /^\s*(?:ipc|inproc):/.test(given) ? given : given.trim()
  const endpoint = before.trim()
  const text = after.trim()
  // As in curveClient, a file takes precedence, because a path can look like a key
  if (isFile(text)) return `${endpoint}#${readKeyFile(endpoint, text)}`
  if (KEY_PATTERN.test(text)) return `${endpoint}#${text}`
  // IPC and inproc names can contain a # themselves
  if (/^(?:ipc|inproc):/.test(endpoint)) return given
  throw new ConfigurationError(`The key in the address ${endpoint}#… ${describeKeyProblem(text)}`)
}

/** Applies {@link resolveKey} to an option with one or more addresses. */
export function resolveKeys(addresses: string | readonly string[]): string[] {
  return [addresses].flat().map(resolveKey)
}

function isFile(text: string): boolean {
  try {
    return existsSync(text) && statSync(text).isFile()
  } catch (error) {
    // Node's permission model also denies a key, which it takes for a path
    if (KEY_PATTERN.test(text) || looksLikeKey(text)) return false
    throw error
  }
}

/** Describes why a key is invalid. Text that may be a damaged secret key is not shown. */
function describeKeyProblem(text: string): string {
  if (text === '')
    return 'is missing. Write the public key after the #, or the path of the public certificate'
  if (PATH_PATTERN.test(text) && !looksLikeKey(text))
    return `is not 40 characters of Z85, and there is no certificate file '${text}'`
  const problem = text.length === 40 ? 'it has invalid characters' : `it has ${text.length}`
  return `is not 40 characters of Z85: ${problem}. Shells and configuration files can change $, % and # in a key. Put the address in single quotes, or write the path of the public certificate after the #`
}

function readKeyFile(endpoint: string, path: string): string {
  try {
    const bareKey = statSync(path).size <= MAX_KEY_FILE_BYTES ? readFileSync(path, 'utf8').trim() : ''
    if (KEY_PATTERN.test(bareKey)) return bareKey
    const certificate = zcert.load(path, { secret: false })
    const key = zcert.publicTxt(certificate)
    zcert.destroy(certificate)
    return key
  } catch (cause) {
    throw new ConfigurationError(`The key of ${endpoint} cannot be read: ${(cause as Error).message}`, {
      cause,
    })
  }
}
