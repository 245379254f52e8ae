// If the user's ssh configuration has a ControlPath with a running master, ssh reuses the master's
// connection instead of logging in. This package warns of the side effects, but does not prevent the
// reuse, because the master may be the only way to log in.

import type { Circumstances } from '../../target/errors.ts'
import type { Request } from '../channel.ts'
import type { SshOptions } from '../ssh-config.ts'
import { usesMaster } from '../ssh-failures.ts'

const emittedMessages = new Set<string>()

/**
 * Warns if ssh has reused the user's master connection, and as a result `hostKey` is not checked or
 * shell commands may time out. Each warning is emitted once per host.
 */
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
  // The master copies the terminal modes from ssh's stdin. Here stdin is a pipe, so all modes are turned
  // off, and the remote terminal does not treat CR as the end of a line
  if (request === undefined) warn('CZMQ_DEVICE_CONTROL_PATH', 'commands for a shell may time out')
}
