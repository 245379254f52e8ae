import os from 'node:os'
import { platform } from '../../common/platform.ts'
import { bindLazily, inProcess } from '../binding/lazy.ts'
import { native } from '../binding/native.ts'
import { lastErrno } from '../library/errno.ts'
import { hasRoomForActors, lastHeadroomErrno } from './zbeacon-actor.ts'

const getFunctions = bindLazily(
  { bind: 'int bind(int, void *, unsigned int)', close: 'int close(int)' },
  inProcess,
)

/** Returns the errno that explains why a beacon could not start on this port. libczmq does not report it. */
export function startFailureErrno(port: number): number {
  const { ENOTSUP, ENODEV } = os.constants.errno
  if (platform.isWindows) return ENOTSUP
  if (lastHeadroomErrno() !== 0 || !hasRoomForActors()) return lastHeadroomErrno()
  const addresses = listInterfaceAddresses(native.zsys_interface())
  if (addresses.length === 0) return ENODEV
  return ['0.0.0.0', ...addresses].map((each) => probeBind(each, port)).find((errno) => errno !== 0) ?? ENODEV
}

/** Returns the IPv4 addresses of the interface that CZMQ would use. */
function listInterfaceAddresses(name: string): string[] {
  if (name === '*') return ['0.0.0.0']
  const found = Object.entries(os.networkInterfaces()).filter(([each]) => name === '' || each === name)
  return found
    .flatMap(([, addresses]) => addresses ?? [])
    .filter(({ family, internal }) => family === 'IPv4' && !internal)
    .map(({ address }) => address)
}

/** Tries to bind a UDP socket with CZMQ's settings to an address; returns 0 or errno. */
function probeBind(address: string, port: number): number {
  const { bind, close } = getFunctions()
  const socket = native.zsys_udp_new(false)
  const name = encodeSocketAddress(address, port)
  const errno = bind(socket, name, name.length) === 0 ? 0 : lastErrno()
  close(socket)
  return errno
}

const AF_INET = 2

/** Encodes a `struct sockaddr_in`. */
function encodeSocketAddress(address: string, port: number): Buffer {
  const name = Buffer.alloc(16)
  if (platform.hasAddressSize) name.set([16, AF_INET])
  else name.writeUInt16LE(AF_INET)
  name.writeUInt16BE(port, 2)
  name.set(address.split('.').map(Number), 4)
  return name
}
