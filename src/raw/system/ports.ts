import { constants, networkInterfaces } from 'node:os'
import { platform } from '../../common/platform.ts'
import { bindLazily } from '../binding/lazy.ts'
import { lastErrno } from '../library/errno.ts'
import { koffi, type LibraryHandle } from '../library/koffi.ts'

/** Checks whether an address can be bound, by binding a socket and closing it again without listening. */

const AF_UNIX = 1
const AF_INET = 2
/** `SOCK_STREAM` and `SOCK_DGRAM`. */
const SOCKET_TYPES = { stream: 1, datagram: 2 }
const { AF_INET6, SOL_SOCKET, SO_REUSEADDR } = platform.constants

const getFunctions = bindLazily(
  {
    socket: 'int socket(int, int, int)',
    bind: 'int bind(int, void *, unsigned int)',
    connect: 'int connect(int, void *, unsigned int)',
    getsockname: 'int getsockname(int, void *, void *)',
    setsockopt: 'int setsockopt(int, int, int, void *, unsigned int)',
    close: platform.isWindows ? 'int closesocket(int)' : 'int close(int)',
    errno: platform.isWindows ? bindWinsockErrno : () => lastErrno,
    inetPton: 'int inet_pton(int, const char *, void *)',
  },
  () => koffi.load(platform.isWindows ? 'ws2_32.dll' : null),
)

/** Returns a function that converts Winsock's last error (`WSA…`) to the corresponding errno. */
function bindWinsockErrno(library: LibraryHandle): () => number {
  const last = library.func('int WSAGetLastError()')
  const numbers: Record<string, number> = constants.errno
  return () => {
    const error = last() as number
    const name = Object.keys(numbers).find((each) => each.startsWith('WSA') && numbers[each] === error)
    return numbers[name?.slice(3) ?? ''] ?? constants.errno.EINVAL
  }
}

/** The settings of the probe socket. */
export interface ProbeOptions {
  type: keyof typeof SOCKET_TYPES
  /** Whether to use `SO_REUSEADDR`, with which only a listening socket counts as a conflict. */
  reuseAddress: boolean
}

/**
 * Binds an IPv4 or IPv6 address and releases it again. Returns the port (for port 0, the system's choice), or
 * -errno.
 *
 * @param address - A numeric address. An IPv6 address may include its interface (`fe80::1%eth0`).
 */
export function tryPort(address: string, port: number, trial: ProbeOptions): number {
  const name = address.includes(':') ? encodeIpv6Address(address, port) : encodeIpv4Address(address, port)
  return trySockaddr(name, trial)
}

/** Like {@link tryPort}, for an abstract Unix socket name on Linux. Returns 0, or -errno. */
export function tryAbstractName(name: string): number {
  const bytes = Buffer.from(`\0\0\0${name}`)
  bytes.writeUInt16LE(AF_UNIX)
  return trySockaddr(bytes, { type: 'stream', reuseAddress: false })
}

/**
 * Whether a running process has bound the Unix socket at this path. The check connects a datagram
 * socket, so that a stream listener never sees a connection. `EPROTOTYPE` means that a listener exists;
 * `ECONNREFUSED` means that the file is stale.
 */
export function isPathInUse(path: string): boolean {
  const { socket, connect, close, errno } = getFunctions()
  const name = Buffer.from(`\0\0${path}\0`)
  if (platform.hasAddressSize) name.writeUInt8(AF_UNIX, 1)
  else name.writeUInt16LE(AF_UNIX)
  const descriptor = socket(AF_UNIX, SOCKET_TYPES.datagram, 0) as number
  if (descriptor < 0) return false
  const isInUse = connect(descriptor, name, name.length) === 0 || errno() === constants.errno.EPROTOTYPE
  close(descriptor)
  return isInUse
}

function trySockaddr(name: Buffer, { type, reuseAddress }: ProbeOptions): number {
  const { socket, bind, setsockopt, close, errno } = getFunctions()
  const descriptor = socket(familyOf(name), SOCKET_TYPES[type], 0) as number
  if (descriptor < 0) return -errno()
  // On Windows, SO_REUSEADDR would take the address from a listening socket
  if (reuseAddress && !platform.isWindows)
    setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, Int32Array.of(1), 4)
  const result = bind(descriptor, name, name.length) === 0 ? portOf(descriptor, name) : -errno()
  close(descriptor)
  return result
}

function familyOf(name: Buffer): number {
  return platform.hasAddressSize ? name.readUInt8(1) : name.readUInt16LE()
}

function portOf(descriptor: number, name: Buffer): number {
  if (familyOf(name) === AF_UNIX) return 0
  return getFunctions().getsockname(descriptor, name, Uint32Array.of(name.length)) === 0
    ? name.readUInt16BE(2)
    : -getFunctions().errno()
}

/** Allocates a `struct sockaddr`, and fills in its family and port. */
function createSockaddr(size: number, family: number, port: number): Buffer {
  const name = Buffer.alloc(size)
  if (platform.hasAddressSize) name.set([size, family])
  else name.writeUInt16LE(family)
  name.writeUInt16BE(port, 2)
  return name
}

/** Encodes a `struct sockaddr_in`. */
function encodeIpv4Address(address: string, port: number): Buffer {
  const name = createSockaddr(16, AF_INET, port)
  name.set(address.split('.').map(Number), 4)
  return name
}

/** Encodes a `struct sockaddr_in6`. */
function encodeIpv6Address(address: string, port: number): Buffer {
  const name = createSockaddr(28, AF_INET6, port)
  const [plain = '', zone] = address.split('%')
  getFunctions().inetPton(AF_INET6, plain, name.subarray(8, 24))
  const scope = zone && networkInterfaces()[zone]?.find(({ family }) => family === 'IPv6')?.scopeid
  name.writeUInt32LE(scope || 0, 24)
  return name
}
