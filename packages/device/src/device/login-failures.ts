import { AuthenticationFailed, ConnectionLost, type DeviceError, Timeout } from '../target/errors.ts'

const LOGIN_DENIED = /denied|incorrect|invalid|fail|\bbad\b|wrong|not authori[sz]ed/i

/**
 * Creates the error for a local shell that prints nothing, typically because its startup files are blocked.
 */
export function silentProgramError(command: string): Timeout {
  return new Timeout(
    `${command || 'Your shell'} has printed nothing, not even a prompt. If its startup files wait for something, start it without them (local:///bin/bash --norc), or set a longer connectTimeout.`,
  )
}

/**
 * Creates the error for a session that ended during the login. Some devices print a reason, such as a wrong
 * password, and then disconnect. The last four lines are searched for it, because a jump host may print its
 * own message afterwards.
 */
export function loginEndedError(screen: string): DeviceError {
  const last = screen.split('\n').filter((line) => line.trim() !== '')
  const reason = last.slice(-4).findLast((line) => LOGIN_DENIED.test(line))
  return reason === undefined
    ? new ConnectionLost('The device ended the session during the login')
    : new AuthenticationFailed(`The device ended the session after the login: ${reason.trim()}`)
}
