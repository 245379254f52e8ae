import { hostname } from 'node:os'
import { InvalidInventory } from '../target/errors.ts'

/** Ansible's connections that are ssh. */
const SSH = ['network_cli', 'smart', 'paramiko', 'paramiko_ssh', 'libssh']
const LOOPBACK = /^(localhost(\.localdomain)?|127\.0\.0\.1|::1)$/i

/** What an inventory says about a device besides its protocol. */
interface Host {
  readonly name: string
  readonly host: string
  readonly hasPort: boolean
  readonly hasLogin: boolean
  readonly isNetworkDevice: boolean
  /** The protocol is that of a group. */
  readonly isInherited: boolean
}

/**
 * The protocol that the field `protocol` or `ansible_connection` means.
 *
 * @throws InvalidInventory if it is not supported, or if it is not clear which machine is meant
 */
export function protocolOf(written: string | undefined, host: Host): string | undefined {
  const name = written?.toLowerCase().replace(/^ansible\.\w+\./, '')
  if (name === undefined || ['ssh', 'telnet', 'replay'].includes(name)) return name
  if (SSH.includes(name)) return 'ssh'
  if (name === 'local') return localOrSsh(host)
  throw new InvalidInventory(
    `the connection ${JSON.stringify(name)} is not supported. Use ssh (network_cli) or telnet for this device`,
  )
}

/**
 * Older inventories have `ansible_connection=local` for routers, too: Ansible's network modules then ran locally, and logged in by
 * themselves. Commands for a router must never run in the local shell.
 */
function localOrSsh({ name, host, hasPort, hasLogin, isNetworkDevice, isInherited }: Host): string {
  const isHere = (each: string) => LOOPBACK.test(each) || each === hostname()
  // A forwarded port of this machine may lead to a router
  const isForwarded = hasPort && (isNetworkDevice || !isInherited)
  if (isHere(name) && isHere(host) && !isForwarded) return 'local'
  if (isNetworkDevice || hasPort || (host !== name && !isHere(host))) return 'ssh'
  if (!isInherited && (isHere(host) || (!hasLogin && !/[.:]/.test(host)))) return 'local'
  throw new InvalidInventory(
    'the connection is local, but the device may be another machine. Give it an address or a platform, or call it localhost',
  )
}
