import { connect, type Socket } from 'node:net'
import { createConnectError } from './client-socket.ts'

const TCP_ENDPOINT = /^tcp:\/\/(?:\[([^\]]+)\]|([\d.]+)):(\d+)$/
/** Matches IPC endpoints, except abstract names and wildcards. */
const IPC_ENDPOINT = /^ipc:\/\/([^@*].*)$/s
const LOOPBACK_HOSTS = ['127.0.0.1', '::1']

/** Returns the path of an `ipc://` endpoint, if it names a file. */
export function getIpcPath(endpoint: string): string | undefined {
  return process.platform === 'win32' ? undefined : IPC_ENDPOINT.exec(endpoint)?.[1]
}

/**
 * Connects with `node:net`, and disconnects at once. Unlike libzmq, Node reports why connecting fails.
 *
 * @param endpoint - An endpoint with an IP address or a path.
 * @param done - Receives the error, or null if the connection was accepted.
 * @returns The socket, to abort the probe; null if Node cannot connect to this kind of endpoint.
 */
export function probe(endpoint: string, done: (reason: NodeJS.ErrnoException | null) => void): Socket | null {
  const [, ipv6Host, host = ipv6Host, port] = TCP_ENDPOINT.exec(endpoint) ?? []
  const path = getIpcPath(endpoint)
  const tcpOptions = { host, port: Number(port), localAddress: getSourceAddress(endpoint) }
  const place = host === undefined ? path !== undefined && { path } : tcpOptions
  if (!place || Number(port) > 0xffff) return null
  const socket = connect(place)
  socket.on('error', ({ code = 'EIO' }: NodeJS.ErrnoException) => done(createConnectError(code, endpoint)))
  socket.once('connect', () => {
    const isSelfConnection =
      path === undefined &&
      socket.localPort === socket.remotePort &&
      socket.localAddress === socket.remoteAddress
    // A socket that has connected to itself occupies the daemon's port. A TCP reset frees the port at once,
    // unlike a normal close
    if (isSelfConnection) socket.resetAndDestroy()
    else socket.destroy()
    done(isSelfConnection ? createConnectError('ECONNREFUSED', endpoint) : null)
  })
  return socket
}

/**
 * Returns the source address that a connection to a loopback endpoint needs, or undefined for other endpoints.
 *
 * While nothing listens on a local port, the kernel can assign that same port to a client, which then
 * connects to itself. After that socket is closed, the daemon cannot bind the port for a minute. With a source
 * address, Node and libzmq set SO_REUSEADDR, which keeps the port free on Linux.
 */
export function getSourceAddress(endpoint: string): string | undefined {
  const [, ipv6Host, host = ipv6Host] = TCP_ENDPOINT.exec(endpoint) ?? []
  return process.platform === 'linux' ? LOOPBACK_HOSTS.find((each) => each === host) : undefined
}
