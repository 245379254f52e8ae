import { randomUUID } from 'node:crypto'
import { addonOrigin } from '../../src/raw/library/addon.ts'
import type { Socket } from '../../src/sockets/base/socket.ts'

/** Helpers that open, connect and close the sockets of tests. */

export const transports = ['tcp', 'ipc', 'inproc'] as const
export type Transport = (typeof transports)[number]

const openSockets = new Set<Socket>()
const observers: Socket['events'][] = []

/** Registers a socket for {@link closeAll}, and returns it. */
export function open<S extends Socket>(socket: S): S {
  openSockets.add(socket)
  return socket
}

/**
 * Closes the sockets that a test has opened, and discards their messages. With a linger, libzmq 4.3.4 may
 * wait forever for a peer that closes at the same moment, which would hang the test process.
 */
export function closeAll(): void {
  for (const each of observers.splice(0)) each.close()
  for (const each of openSockets) {
    if (!each.closed) each.linger = 0
    each.close()
  }
  openSockets.clear()
}

/** Returns an unused address. */
export function freeAddress(transport: Transport): string {
  return { tcp: 'tcp://127.0.0.1:*', ipc: 'ipc://*', inproc: `inproc://${randomUUID()}` }[transport]
}

/** Binds the first socket, and connects the second to it. */
export async function join(bound: Socket, connected: Socket, transport: Transport = 'tcp'): Promise<string> {
  const address = await bound.bind(freeAddress(transport))
  connected.connect(address)
  return address
}

/** Returns the numbers from 0 to `count` - 1. */
export function upTo(count: number): number[] {
  return Array.from({ length: count }, (_, index) => index)
}

/** Waits for the next event loop iteration, after its timers and I/O. */
export function nextIteration(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve))
}

/** Resolves to the code of the promise's error, or to undefined if it is fulfilled. */
export function codeOf(promise: Promise<unknown>): Promise<string | undefined> {
  return promise.then(
    () => undefined,
    (error: unknown) => (error as { code?: string }).code ?? (error as Error).name,
  )
}

/** Environments for a child process. The addon of a native package cannot be left out. */
export const WITH_AND_WITHOUT_ADDON: [name: string, env: NodeJS.ProcessEnv][] = [['as installed', {}]]
if (addonOrigin()?.origin === 'build' && process.platform !== 'win32')
  WITH_AND_WITHOUT_ADDON.push([
    'without the addon',
    { CZMQ_PREBUILD: '/nonexistent', CZMQ_EVENT_LOOP: 'poll' },
  ])

/** Returns a socket's events, which {@link closeAll} closes. */
export function eventsOf(socket: Socket): Socket['events'] {
  observers.push(socket.events)
  return socket.events
}

/** Resolves when the socket next reports this event. */
export function nextEvent(socket: Socket, type: 'handshake' | 'disconnect'): Promise<unknown> {
  return new Promise((resolve) => eventsOf(socket).once(type, resolve))
}
