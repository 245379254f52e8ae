import { Certificate, type CurveClients, curveClient, curveServer, type Identity, type Socket } from 'czmq'
import { ConfigurationError } from '../common/errors.ts'

/** How a daemon is secured. */
export interface ServerSecurity {
  /** The daemon's certificate, with its secret key; or the path of its files. Then connections are encrypted. */
  certificate?: Identity | undefined
  /**
   * The allowed clients: `'*'` (the default) for every client that knows the daemon's key, a directory of certificates, certificates, or keys.
   * It needs `certificate`. The metadata `name` and `roles` (`trader, guest`) of a client's certificate identify the caller, for
   * `current().user` and for rules.
   */
  clients?: CurveClients | undefined
  /** Lets a daemon without a certificate listen on addresses that other machines can reach. */
  insecure?: boolean | undefined
}

/** Public keys are 40 characters of Z85, among which is `#` itself. */
const WITH_KEY = /^(.+?)#(.{40})$/s

/** An address, and the public key of who is there: `tcp://10.0.0.2:2012#<key>`. */
export function splitKey(address: string): { endpoint: string; key: string | undefined } {
  const match = WITH_KEY.exec(address)
  return match ? { endpoint: match[1] ?? '', key: match[2] } : { endpoint: address, key: undefined }
}

/** Whether an address is one of IPv6, for which sockets have an option: names would mean something else with it. */
export function isIpv6(address: string): boolean {
  return address.startsWith('tcp://[')
}

/** Whether only programs on this machine reach an address. */
export function isLocal(address: string): boolean {
  if (/^(ipc|inproc):\/\//.test(address)) return true
  const host = /^tcp:\/\/(.*):[^:]*$/.exec(address)?.[1] ?? ''
  return /^127\.\d+\.\d+\.\d+$/.test(host) || ['localhost', '[::1]', 'lo'].includes(host)
}

/**
 * Secures the socket of a daemon before it is bound.
 *
 * @throws {@link ConfigurationError} when it would listen to other machines without CURVE, and nobody said `insecure`; when it is told who
 *   may come in, and could not keep out anybody.
 */
export function secureServer(socket: Socket, addresses: readonly string[], security: ServerSecurity): void {
  const { certificate, clients = '*' } = security
  if (certificate === undefined) checkUnsecured(addresses, security)
  else curveServer(socket, { certificate, allow: clients })
}

/** The checks of {@link secureServer} for a daemon without a certificate. */
export function checkUnsecured(
  addresses: readonly string[],
  { clients = '*', insecure }: ServerSecurity,
): void {
  if (clients !== '*')
    throw new ConfigurationError(
      'The option clients needs a certificate. Without one, the daemon would accept every client',
    )
  const open = addresses.find((each) => !isLocal(each))
  if (open !== undefined && insecure !== true)
    throw new ConfigurationError(
      `${open} can be reached from other machines: give the daemon a certificate, or set insecure: true`,
    )
}

const SCHEME = /^[a-z][\w+.-]*:\/\/./i
const HOST_AND_PORT = /^[^\s/]+:(\d+|\*)$/
/** CZMQ has more ways to say which port may be taken. */
const PORT = /:(\d+|[*!].*)$/

/**
 * Checks what addresses look like, before anything is said about who can reach them.
 *
 * @param option - Where they were given.
 * @throws {@link ConfigurationError} for one without `tcp://` or another scheme, and one of TCP without a port.
 */
export function checkForms(option: string, addresses: readonly string[]): void {
  for (const address of addresses) {
    const { endpoint } = splitKey(address)
    if (!SCHEME.test(endpoint)) throw new ConfigurationError(notAnAddress(option, address, endpoint))
    if (endpoint.startsWith('tcp://') && !PORT.test(endpoint))
      throw new ConfigurationError(`'${address}' in ${option} has no port: write ${endpoint}:PORT`)
  }
}

function notAnAddress(option: string, address: string, endpoint: string): string {
  const form = HOST_AND_PORT.test(endpoint)
    ? `tcp://${address}`
    : 'tcp://HOST:PORT, ipc://PATH or inproc://NAME'
  return `'${address}' in ${option} is not an address: write ${form}`
}

/**
 * Who has a certificate asks nobody for names who could be anybody.
 *
 * @throws {@link ConfigurationError} for a nameserver elsewhere without a key, and for what is not an address.
 */
export function checkNameservers(addresses: readonly string[], certificate: Identity | undefined): void {
  // Some programs have an empty setting, and never ask a nameserver
  checkForms(
    'nameserver',
    addresses.filter((each) => each !== '' && splitKey(each).endpoint !== 'lan'),
  )
  const open = addresses.find((each) => !isLocal(each) && splitKey(each).key === undefined)
  if (certificate !== undefined && open !== undefined)
    throw new ConfigurationError(
      `The nameserver ${open} has no key. It needs one when you use a certificate: write ${open}#<key>`,
    )
}

/**
 * Where nameservers have keys clients expect some of services, too, so nobody could reach one without.
 *
 * @throws {@link ConfigurationError} for a nameserver with a key, and no certificate.
 */
export function checkReachable(nameservers: readonly string[], certificate: Identity | undefined): void {
  const keyed = nameservers.find((each) => splitKey(each).key !== undefined)
  if (certificate === undefined && keyed !== undefined)
    throw new ConfigurationError(
      `The nameserver ${splitKey(keyed).endpoint} has a certificate, so clients expect one from each service, too: give the daemon one`,
    )
}

/** Secures the socket of a client: it connects to nobody but who has the key. */
export function secureClient(
  socket: Socket,
  key: string | undefined,
  certificate: Identity | undefined,
): void {
  if (key === undefined) return
  curveClient(socket, { serverKey: key, ...(certificate !== undefined && { certificate }) })
}

/** The public key of a certificate, or of its files; null without one. */
export async function publicKeyOf(identity: Identity | undefined): Promise<string | null> {
  if (identity === undefined) return null
  return typeof identity === 'string' ? (await Certificate.load(identity)).publicKey : identity.publicKey
}
