import {
  AuthenticationFailed,
  type Circumstances,
  ConnectionLost,
  DeviceError,
  NegotiationFailed,
} from '../../target/errors.ts'
import { CLOSED_EARLY_ADVICE } from '../ssh-failures.ts'
import { negotiationAdvice } from '../ssh-legacy.ts'

/** Converts an error from the ssh2 package to the class that the OpenSSH transport would use. */
export function convertSsh2Error(
  error: unknown,
  { about, legacy = false }: { about: Circumstances; legacy?: boolean | undefined },
): DeviceError {
  if (error instanceof DeviceError) return Object.assign(error, about)
  const message = error instanceof Error ? error.message : String(error)
  const level = error instanceof Error && 'level' in error ? error.level : undefined
  const all = { ...about, cause: error }
  if (level === 'client-authentication' || /too many authentication failures/i.test(message))
    return new AuthenticationFailed(`The login failed: ${message}`, all)
  if (/no matching/.test(message))
    return new NegotiationFailed(
      `${message}. ${negotiationAdvice(legacy, 'Enable newer algorithms on the device.')}`,
      all,
    )
  if (/Invalid DH subgroup generator/.test(message))
    return new NegotiationFailed(`${message}. ${refusedGroupAdvice(legacy)}`, all)
  if (level === 'handshake') return new NegotiationFailed(message, all)
  const hint = /before handshake/.test(message) ? `. ${CLOSED_EARLY_ADVICE}` : ''
  return new ConnectionLost(`The connection to ${about.hop} was lost: ${message}${hint}`, all)
}

/** The advice for a host with which only a group exchange is possible. `legacy` adds older fixed groups. */
function refusedGroupAdvice(isLegacy: boolean): string {
  const remedies = "transport: 'openssh', or install ssh2 2.0.0"
  return `This version of the package ssh2 refuses the group that the host has chosen for the key exchange. Set ${isLegacy ? remedies : `legacy: true, set ${remedies}`}`
}
