import type { AnySocket, Zsock } from '../../src/handles/socket-kinds.ts'
import { zsock } from '../../src/index.ts'
import { C } from '../../src/raw/index.ts'

/** The socket timeout in milliseconds, so that a failing test does not hang. */
export const DEADLINE_MS = 30_000

/** Two connected sockets. */
export interface Sockets {
  output: Zsock
  input: Zsock
}

/** Opens two sockets that are connected over TCP, by default a PUSH and a PULL. */
export function openSockets(makeOutput = zsock.newPush, makeInput = zsock.newPull): Sockets {
  const input = makeInput('@tcp://127.0.0.1:*')
  const output = makeOutput(`>${zsock.endpoint(input)}`)
  for (const each of [output, input]) setTimeouts(each, DEADLINE_MS)
  return { output, input }
}

/** Sets a socket's send and receive timeouts. */
export function setTimeouts(socket: AnySocket, milliseconds: number): void {
  C.zsock_set_rcvtimeo(socket.pointer, milliseconds)
  C.zsock_set_sndtimeo(socket.pointer, milliseconds)
}

/** Destroys both. */
export function closeSockets({ output, input }: Sockets): void {
  zsock.destroy(output)
  zsock.destroy(input)
}
