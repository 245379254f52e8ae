import { InvalidUrl } from '../target/errors.ts'
import type { Address } from '../target/url.ts'

export interface ClientHost {
  /**
   * Whether the jump host has a shell. The client is then started with `exec`, so that no command can reach
   * that shell by mistake after the client exits.
   */
  isShell: boolean
  /** Whether to accept only known host keys. */
  isStrict: boolean
}

/** Builds the command that is typed on a host to reach the next one. */
export function buildClientCommand(
  { protocol, user, host, port }: Address,
  { isShell, isStrict }: ClientHost,
): string {
  const words = protocol === 'ssh' ? ['ssh', ...sshOptions(user, port, { isShell, isStrict })] : ['telnet']
  const end = protocol === 'ssh' || port === null ? [host] : [host, String(port)]
  return [...(isShell ? ['exec'] : []), ...words, ...end].join(' ')
}

/** Returns the ssh options. Network devices support only -l and -p. */
function sshOptions(user: string | null, port: number | null, { isShell, isStrict }: ClientHost): string[] {
  return [
    ...(isShell ? ['-e', 'none'] : []),
    ...(isShell && isStrict ? ['-o', 'StrictHostKeyChecking=yes'] : []),
    ...(user === null ? [] : ['-l', quoteUser(user, isShell)]),
    ...(port === null ? [] : ['-p', String(port)]),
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
