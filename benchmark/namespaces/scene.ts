// The sockets and values that the rows share.

import { cast, type Pointer, zctx, zframe, zmq, zmsg, zsocket } from 'czmq'

/** Two functions that do the same work. */
export interface Twins {
  readonly namespace: () => unknown
  readonly c: () => unknown
}

/** The functions that prepare each row, by its title. */
export type Rows = Readonly<Record<string, () => Twins>>

export const context = zctx.new()
export const output = zsocket.new(context, zmq.PUSH)
export const input = zsocket.new(context, zmq.PULL)
zsocket.bind(output, 'inproc://calls')
zsocket.connect(input, 'inproc://calls')
export const rawOutput = output.pointer
export const rawInput = input.pointer

export const bytes = Buffer.alloc(32, 7)

/** Returns a frame and its pointer. */
export function newFrame(): [zframe.Zframe, Pointer<'zframe_t'>] {
  const frame = zframe.from('hello')
  return [frame, cast<'zframe_t'>(frame.pointer)]
}

/** Returns a request of the Majordomo protocol, and its pointer. */
export function newMessage(): [zmsg.Zmsg, Pointer<'zmsg_t'>] {
  const message = zmsg.new()
  for (const each of ['', 'MDPC01', 'echo', 'body']) zmsg.addstr(message, each)
  return [message, cast<'zmsg_t'>(message.pointer)]
}

/** Returns a result that must not be null. */
export function must<Value>(value: Value | null): Value {
  if (value === null) throw new Error('A call has returned null')
  return value
}
