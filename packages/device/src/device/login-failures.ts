import {
  AuthenticationFailed,
  ConnectionLost,
  type DeviceError,
  PromptNotFound,
  Timeout,
} from '../target/errors.ts'
import type { Destination } from '../target/place.ts'

const LOGIN_DENIED =
  /(?<![\w@-])(denied|incorrect|invalid|fail(s|ed|ures?)?|bad|wrong|not authori[sz]ed)(?![\w@-]|\.\w)/i
/** Matches a login banner's legal notices, which must not be mistaken for a failed login. */
const BANNER_SENTENCE = /\b(unauthori[sz]ed|will be|are|if you|to (all )?others|prohibited|prosecut\w+)\b/i
/** Matches the message of a device that has no free session. */
const BUSY =
  /\b(busy|in use|try (again )?later|(too many|maximum|no (more|free))\b.*\b(sessions|connections|users|lines))\b/i

/** Adds advice to an error of a login through the user's master connection, if no prompt was found. */
export function addMasterAdvice(error: unknown): void {
  if (error instanceof Timeout || error instanceof PromptNotFound)
    error.message +=
      ". ssh has reused your open connection, on which a shell without line editing cannot read a line. Set sshConfig to a file without ControlPath, or transport to 'ssh2'"
}

/** Adds advice to the timeout of a local shell that has printed nothing. Returns other errors unchanged. */
export function explainSilence(error: unknown, screen: string, { address }: Destination): unknown {
  if (!(error instanceof Timeout) || screen !== '' || address.protocol !== 'local') return error
  return new Timeout(
    `${address.host || 'Your shell'} has printed nothing, not even a prompt. If its startup files wait for something, start it without them (local:///bin/bash --norc), or set a longer connectTimeout.`,
  )
}

/**
 * Creates the error for a session that ended during the login. Some devices print a reason, such as a wrong
 * password, and then disconnect. The last four lines are searched for it, because a jump host may print its
 * own message afterwards.
 */
export function loginEndedError(screen: string): DeviceError {
  const last = screen.split('\n').filter((line) => line.trim() !== '')
  const isReason = (line: string) =>
    BUSY.test(line) || (LOGIN_DENIED.test(line) && !BANNER_SENTENCE.test(line))
  const reason = last.slice(-4).findLast(isReason)
  if (reason === undefined) return new ConnectionLost('The device ended the session during the login')
  return LOGIN_DENIED.test(reason)
    ? new AuthenticationFailed(`The device ended the session after the login: ${reason.trim()}`)
    : new ConnectionLost(`The device ended the session during the login: ${reason.trim()}`)
}
