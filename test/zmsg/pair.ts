import { PAIR } from '../../src/raw/generated/constants.ts'
import { C } from '../../src/raw/index.ts'
import * as zctx from '../../src/zctx/index.ts'
import * as zsocket from '../../src/zsocket/index.ts'

/** Two connected sockets in their own context. */
export interface Pair {
  context: zctx.Zctx
  output: zsocket.Zsocket
  input: zsocket.Zsocket
}

/** The socket timeout in milliseconds, so that a failing test does not hang. */
export const DEADLINE_MS = 30_000

/** Opens a pair of sockets. It uses TCP, so that received frames have connection metadata. */
export function openPair(outputType: number = PAIR, inputType: number = PAIR): Pair {
  const context = zctx.new()
  const output = zsocket.new(context, outputType)
  const input = zsocket.new(context, inputType)
  for (const each of [output, input]) setTimeouts(each, DEADLINE_MS)
  zsocket.connect(input, `tcp://127.0.0.1:${zsocket.bind(output, 'tcp://127.0.0.1:0')}`)
  return { context, output, input }
}

/** Sets a socket's send and receive timeouts. */
export function setTimeouts(socket: zsocket.Zsocket, milliseconds: number): void {
  C.zsock_set_rcvtimeo(socket.pointer, milliseconds)
  C.zsock_set_sndtimeo(socket.pointer, milliseconds)
}

/** Destroys the context with both sockets. */
export function closePair(pair: Pair): void {
  zctx.destroy(pair.context)
}

/** Opens a socket without a peer, whose sends fail at once. */
export function openUnconnected(type: number = PAIR): { context: zctx.Zctx; socket: zsocket.Zsocket } {
  const context = zctx.new()
  const socket = zsocket.new(context, type)
  setTimeouts(socket, 0)
  return { context, socket }
}
