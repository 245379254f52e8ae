import { InvalidUrl } from '../target/errors.ts'
import type { Address } from '../target/url.ts'

export interface Caller {
  /** A shell ends with the client, so that nothing can be typed there by mistake. */
  isShell: boolean
  /** Only keys of hosts that it knows are accepted. */
  isStrict: boolean
}

/** What is typed at a host to reach the next one. */
export function commandFor({ protocol, user, host, port }: Address, { isShell, isStrict }: Caller): string {
  const words = protocol === 'ssh' ? ['ssh', ...sshOptions(user, port, { isShell, isStrict })] : ['telnet']
  const end = protocol === 'ssh' || port === null ? [host] : [host, String(port)]
  return [...(isShell ? ['exec'] : []), ...words, ...end].join(' ')
}

/** Network devices know only these: -l and -p. */
function sshOptions(user: string | null, port: number | null, { isShell, isStrict }: Caller): string[] {
  return [
    ...(isShell ? ['-e', 'none'] : []),
    ...(isShell && isStrict ? ['-o', 'StrictHostKeyChecking=yes'] : []),
    ...(user === null ? [] : ['-l', typedUser(user, isShell)]),
    ...(port === null ? [] : ['-p', String(port)]),
  ]
}

/** A user has no quotes. A device's command line knows only double ones, and needs them only for spaces. */
function typedUser(user: string, isShell: boolean): string {
  if (/^[\w.+@:-]+$/.test(user)) return user
  if (isShell || user.includes('\\')) return `'${user}'`
  if (user.includes('?'))
    throw new InvalidUrl(
      'A user with a "?" cannot be typed at a device, which takes it for a request for help',
    )
  return user.includes(' ') ? `"${user}"` : user
}
