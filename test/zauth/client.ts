import { type Zctx, type Zsocket, zframe, zmq, zmsg, zsocket } from '../../src/index.ts'

/** Returns a socket for handcrafted ZAP requests, like those that libzmq sends internally. */
export function askerOf(context: Zctx): Zsocket {
  const socket = zsocket.new(context, zmq.DEALER)
  zsocket.setRcvtimeo(socket, 30_000)
  zsocket.connect(socket, 'inproc://zeromq.zap.01')
  return socket
}

/** Sends frames with a request envelope. */
export function sendRequest(socket: Zsocket, ...frames: (string | Uint8Array)[]): void {
  sendFrames(socket, '', ...frames)
}

/** Sends frames as they are. */
export function sendFrames(socket: Zsocket, ...frames: (string | Uint8Array)[]): void {
  const message = zmsg.new()
  for (const each of frames) zmsg.addmem(message, Buffer.from(each))
  zmsg.send(message, socket)
}

/** Receives the next reply without its envelope, or null if there is none. */
export function receiveReply(socket: Zsocket): Buffer[] | null {
  const message = zmsg.recv(socket)
  if (!message) return null
  const frames = zmsg.frames(message).map((each) => zframe.data(each))
  zmsg.destroy(message)
  return frames.slice(1)
}
