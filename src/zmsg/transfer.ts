import { constants as system } from 'node:os'
import { handleFailedReceive, transferFailureOf } from '../guards/failure.ts'
import { refuseUnpairedFrame } from '../guards/multipart.ts'
import { refuseMultipartIfConflating } from '../guards/sockets.ts'
import { receiveFromActor } from '../handles/actor-pipe.ts'
import { listFrames, readContent } from '../handles/frame-content.ts'
import type { Handle } from '../handles/handle.ts'
import { actorPipeOf, adopt, markTaken, ownedPointerOf, socketOf } from '../handles/handle.ts'
import { type Zmsg, zmsgKind } from '../handles/message-kinds.ts'
import type { AnySocket } from '../handles/socket-kinds.ts'
import { DONTWAIT, RCVTIMEO, SNDTIMEO } from '../raw/generated/constants.ts'
import { C } from '../raw/index.ts'
import { endBrokenMessage } from '../raw/io/broken-message.ts'
import { callInterruptibly, prepareSend } from '../raw/io/interruptible.ts'
import { lastErrno } from '../raw/library/errno.ts'
import type { Pointer } from '../raw/types.ts'
import { cast } from '../raw/types.ts'
import { buildMessage } from './assemble.ts'
import { invalidateSentFrames } from './lent.ts'
import { pointer } from './pointer.ts'

/**
 * Blocks until a whole message arrives, and returns it. Returns `null` if the socket's `rcvtimeo` expires, or
 * if the process receives a signal that has a listener. The caller owns the result.
 *
 * C: `zmsg_recv`
 * @throws {@link CzmqError} `ETERM` if the context is terminating, `EFSM`, `ENOTSUP`.
 */
export function recv(source: AnySocket): Zmsg | null {
  const frames = receiveFromActor(actorPipeOf(source), 0)
  if (frames !== undefined) return frames && toMessage(frames)
  const socket = socketOf(source, 'source')
  const message = callInterruptibly(() => C.zmsg_recv(socket), socket, RCVTIMEO)
  return message ? adopt(zmsgKind, message) : handleFailedReceive('zmsg_recv', socket)
}

/**
 * Returns a queued message, or `null` if there is none. Does not block. The caller owns the result.
 *
 * C: `zmsg_recv_nowait`
 * @throws {@link CzmqError} As {@link recv}.
 */
export function recvNowait(source: AnySocket): Zmsg | null {
  const frames = receiveFromActor(actorPipeOf(source), DONTWAIT)
  if (frames !== undefined) return frames && toMessage(frames)
  const socket = socketOf(source, 'source')
  const message = C.zmsg_recv_nowait(socket)
  return message ? adopt(zmsgKind, message) : handleFailedReceive('zmsg_recv_nowait', socket)
}

/**
 * Sends a message. Blocks while the high-water mark is reached. Takes ownership of the message, unless the
 * call throws. A message without frames is taken, but not sent.
 *
 * After an error, the message is normally unchanged. However, libzmq can accept the first frames and refuse a
 * later one: with `EINVAL` if the socket type allows fewer frames, or with `EAGAIN` if the peer has just
 * disconnected. The accepted frames are then missing from the message, although `contentSize` still counts
 * them.
 *
 * C: `zmsg_send`
 * @throws {@link CzmqError} `EAGAIN` when `sndtimeo` has expired; `EINTR` when a signal arrived;
 *   `EHOSTUNREACH`, `EFSM`, `ENOTSUP`, `ETERM`, `EINVAL`.
 */
export function send(self: Zmsg, dest: AnySocket | Handle<'zproxy'>): void {
  sendMessage(self, dest, 'zmsg_send')
}

/**
 * Sends a message as the beginning of a longer one: end it with {@link send}. Blocks while the high-water
 * mark is reached. Takes ownership of the message, unless it throws.
 *
 * C: `zmsg_sendm`
 * @throws {@link CzmqError} As {@link send}.
 */
export function sendm(self: Zmsg, dest: AnySocket | Handle<'zproxy'>): void {
  sendMessage(self, dest, 'zmsg_sendm')
}

function sendMessage(self: Zmsg, dest: AnySocket | Handle<'zproxy'>, call: 'zmsg_send' | 'zmsg_sendm'): void {
  const message = cast<'zmsg_t'>(ownedPointerOf(zmsgKind, self))
  const pipe = actorPipeOf(dest)
  if (!pipe) {
    sendToSocket(self, socketOf(dest, 'dest'), call)
    return
  }
  pipe.send({
    frames: () => listFrames(message).map(readContent),
    hasMore: call === 'zmsg_sendm',
    send: (socket) => sendToSocket(self, socket, call),
  })
  if (self.destroyed) return
  // The actor has read the message without taking ownership, so destroy it here
  markTaken(self)
  C.zmsg_destroy([message])
}

function sendToSocket(self: Zmsg, socket: Pointer, call: 'zmsg_send' | 'zmsg_sendm'): void {
  const message = pointer(self)
  const size = C.zmsg_size(message)
  if (size > 1) refuseMultipartIfConflating(socket)
  if (call === 'zmsg_send') refuseUnpairedFrame(socket, size)
  prepareSend(socket, call === 'zmsg_sendm')
  if (callInterruptibly(() => C[call]([message], socket), socket, SNDTIMEO) === 0) {
    markTaken(self)
    return
  }
  const errno = lastErrno()
  const left = C.zmsg_size(message)
  if (left !== size) {
    if (errno === system.errno.EAGAIN && (left > 1 || call === 'zmsg_sendm')) endBrokenMessage(socket)
    invalidateSentFrames(self, listFrames(message))
  }
  throw transferFailureOf(errno, call, socket)
}

function toMessage(frames: readonly Buffer[]): Zmsg {
  return buildMessage((append) => {
    for (const each of frames) append(each)
  })
}
