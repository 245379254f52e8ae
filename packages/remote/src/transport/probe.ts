import { connect, type Socket } from 'node:net'
import { systemFailure } from './client-socket.ts'

const TCP = /^tcp:\/\/(?:\[([^\]]+)\]|([\d.]+)):(\d+)$/
/** Neither abstract names nor wildcards. */
const IPC = /^ipc:\/\/([^@*].*)$/s

/** The path in an `ipc://` endpoint that is a file. */
export function pathOf(endpoint: string): string | undefined {
  return process.platform === 'win32' ? undefined : IPC.exec(endpoint)?.[1]
}

/**
 * Connects with `node:net`, and disconnects at once. Unlike libzmq, Node reports why that fails.
 *
 * @param endpoint - With an IP address or a path.
 * @param done - Gets the reason, or null if something listens there.
 * @returns The socket, to abort the probe; null if Node cannot connect to this kind of endpoint.
 */
export function probe(endpoint: string, done: (reason: NodeJS.ErrnoException | null) => void): Socket | null {
  const [, six, host = six, port] = TCP.exec(endpoint) ?? []
  const path = pathOf(endpoint)
  const place = host === undefined ? path !== undefined && { path } : { host, port: Number(port) }
  if (!place || Number(port) > 0xffff) return null
  const socket = connect(place)
  socket.on('error', ({ code = 'EIO' }: NodeJS.ErrnoException) => done(systemFailure(code, endpoint)))
  socket.once('connect', () => {
    const isOwn =
      path === undefined &&
      socket.localPort === socket.remotePort &&
      socket.localAddress === socket.remoteAddress
    // A reset frees the port at once
    if (isOwn) socket.resetAndDestroy()
    else socket.destroy()
    done(isOwn ? systemFailure('ECONNREFUSED', endpoint) : null)
  })
  return socket
}
