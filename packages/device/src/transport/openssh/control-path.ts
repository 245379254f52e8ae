// If the user's ssh configuration has a ControlPath with a running master, ssh uses that connection instead
// of logging in. This stays allowed, because the master may be the only way to log in.

import type { Circumstances } from '../../target/errors.ts'
import type { Request } from '../channel.ts'
import type { SshOptions } from '../ssh-config.ts'
import { usesMaster } from '../ssh-failures.ts'

const emittedMessages = new Set<string>()

/** Warns once for each host if ssh's log shows a connection of the user's, and the target is affected. */
export function warnOfControlPath(
  log: string,
  { hostKey = 'new', request, about }: SshOptions & { request?: Request; about: Circumstances },
): void {
  if (!usesMaster(log)) return
  const warn = (code: string, effect: string): void => {
    const message = `ssh has reused your open connection to ${about.hop}, so ${effect}. Set sshConfig to a file without ControlPath, or transport to 'ssh2'`
    if (!emittedMessages.has(message)) process.emitWarning(message, { code })
    emittedMessages.add(message)
  }
  if (hostKey !== 'new') warn('CZMQ_DEVICE_HOST_KEY', 'hostKey was not checked')
  // The master copies the terminal's modes from ssh's stdin, which is a pipe. With all modes off, a typed CR
  // does not end a line
  if (request === undefined) warn('CZMQ_DEVICE_CONTROL_PATH', 'commands for a shell may time out')
}
