import { InvalidUrl } from '../target/errors.ts'
import type { Address } from '../target/url.ts'

export interface ClientHost {
  /**
   * Whether the jump host has a shell. The client is then started with `exec`, so that no command can reach
   * that shell by mistake after the client exits.
   */
  isShell: boolean
  /** Further arguments for ssh. They need no quoting. */
  args: readonly string[]
}

/** Builds the command that is typed on a host to reach the next one. */
export function buildClientCommand(address: Address, from: ClientHost): string {
  const { protocol, host, port } = address
  const words =
    protocol === 'ssh'
      ? ['ssh', ...listSshArguments(address, from)]
      : ['telnet', host, ...(port === null ? [] : [port])]
  return [...(from.isShell ? ['exec'] : []), ...words].join(' ')
}

/** Returns the arguments of ssh. Network devices support only -l and -p. */
export function listSshArguments({ user, host, port }: Address, { isShell, args }: ClientHost): string[] {
  return [
    ...(isShell ? ['-e', 'none'] : []),
    ...args,
    ...(user === null ? [] : ['-l', quoteUser(user, isShell)]),
    ...(port === null ? [] : ['-p', String(port)]),
    host,
  ]
}

/**
 * Quotes a user name, which never contains quotes itself. Device CLIs support only double quotes, and need
 * them only for spaces.
 */
function quoteUser(user: string, isShell: boolean): string {
  if (/^[\w.+@:-]+$/.test(user)) return user
  if (isShell || user.includes('\\')) return `'${user}'`
  if (user.includes('?'))
    throw new InvalidUrl(
      'A user with a "?" cannot be typed at a device, which treats it as a request for help',
    )
  return user.includes(' ') ? `"${user}"` : user
}
