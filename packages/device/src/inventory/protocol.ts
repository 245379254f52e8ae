import { hostname } from 'node:os'
import { InvalidInventory } from '../target/errors.ts'

/** The Ansible connection types that use ssh. */
const SSH_CONNECTIONS = ['network_cli', 'smart', 'paramiko', 'paramiko_ssh', 'libssh']
const LOOPBACK = /^(localhost(\.localdomain)?|127\.0\.0\.1|::1)$/i

/** The facts about a device that decide whether a `local` connection means this machine. */
interface Host {
  readonly name: string
  readonly host: string
  readonly hasPort: boolean
  readonly hasLogin: boolean
  readonly isNetworkDevice: boolean
  /** Whether the protocol was inherited from a group. */
  readonly isInherited: boolean
}

/**
 * Resolves the field `protocol` or `ansible_connection` to a protocol.
 *
 * @throws InvalidInventory if the protocol is unsupported, or it is unclear which machine is meant
 */
export function resolveProtocol(written: string | undefined, host: Host): string | undefined {
  const name = written?.toLowerCase().replace(/^ansible\.\w+\./, '')
  if (name === undefined || ['ssh', 'telnet', 'replay'].includes(name)) return name
  if (SSH_CONNECTIONS.includes(name)) return 'ssh'
  if (name === 'local') return resolveLocalConnection(host)
  throw new InvalidInventory(
    `the connection ${JSON.stringify(name)} is not supported. Use ssh (network_cli) or telnet for this device`,
  )
}

/**
 * Decides whether `ansible_connection=local` means this machine or a device reached by ssh. Legacy
 * inventories set it for routers too, because Ansible's network modules once ran locally and logged in
 * themselves. A router's commands must never run in the local shell, so an unclear case throws.
 */
function resolveLocalConnection({
  name,
  host,
  hasPort,
  hasLogin,
  isNetworkDevice,
  isInherited,
}: Host): string {
  const isThisMachine = (each: string) => LOOPBACK.test(each) || each === hostname()
  // A port on this machine may be forwarded to a router
  const isForwarded = hasPort && (isNetworkDevice || !isInherited)
  if (isThisMachine(name) && isThisMachine(host) && !isForwarded) return 'local'
  if (isNetworkDevice || hasPort || (host !== name && !isThisMachine(host))) return 'ssh'
  if (!isInherited && (isThisMachine(host) || (!hasLogin && !/[.:]/.test(host)))) return 'local'
  throw new InvalidInventory(
    'the connection is local, but the device may be another machine. Give it an address or a platform, or call it localhost',
  )
}
