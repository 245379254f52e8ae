import type { Server } from 'node:http'
import type { Socket } from 'node:net'

/** The interval for checking whether a half-closed connection is still in use. */
const CHECK_INTERVAL_MS = 1000

/**
 * Supports clients that half-close the connection after sending their request, as `nc -N` does. Until the
 * server writes, it cannot tell such a client from one that has disconnected. So a half-closed connection is
 * checked once a second, and closed at the first check that finds no unsent output.
 */
export function allowHalfClosed(server: Server): void {
  // This property of Node.js is undocumented. Without it, half-closed clients get no response
  Object.assign(server, { httpAllowHalfOpen: true })
  server.on('connection', (socket: Socket) => {
    socket.once('end', () => {
      const timer = setInterval(() => {
        if (socket.writableLength === 0) socket.destroy()
      }, CHECK_INTERVAL_MS)
      socket.once('close', () => clearInterval(timer))
    })
  })
}
