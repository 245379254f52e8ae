import { connect, type Socket, type TcpNetConnectOpts } from 'node:net'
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
  const place = host === undefined ? path !== undefined && { path } : toTcpOptions(host, Number(port))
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
 * Returns the options of a TCP probe.
 *
 * If nothing listens on a local port, the kernel may choose that port as the probe's source port, so that the
 * probe connects to itself. If the probe is aborted before it notices that, the daemon cannot bind the port
 * for a minute. Setting `localAddress` prevents this on Linux, because Node then sets SO_REUSEADDR.
 */
function toTcpOptions(host: string, port: number): TcpNetConnectOpts {
  const isReusable = process.platform === 'linux' && LOOPBACK_HOSTS.includes(host)
  return { host, port, ...(isReusable && { localAddress: host }) }
}
