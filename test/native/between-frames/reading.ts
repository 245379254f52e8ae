// Receives messages, and checks each: it was announced by polling, is whole, and arrives once and in order.

import { type Zsock, zsock, zstr } from '../../../src/index.ts'
import { type Bed, check, type Message, type Peer, type Steps } from './bed.ts'
import { isReadable, SUBSCRIBE, UNSUBSCRIBE } from './sockets.ts'

/** Receives a frame, which must exist exactly if the socket polls as readable. */
export function* pollAndReceive(bed: Bed, socket: Zsock): Steps<string | null> {
  // Otherwise a frame could arrive between the poll and the receive
  if (!bed.isInproc && !isReadable(socket)) yield
  const wasReadable = isReadable(socket)
  const frame = zstr.recvNowait(socket)
  check(!wasReadable || frame !== null, 'a readable socket has no message')
  check(wasReadable || frame === null, 'a socket with a message is not readable', frame)
  return frame
}

/** Lets a peer receive all its messages. */
export function* drain(bed: Bed, peer: Peer): Steps {
  while (bed.isOpen(peer.socket)) {
    const frames = yield* readFrames(bed, peer.socket)
    if (frames.length === 0) return
    const message = identify(bed, frames, bed.envelope)
    check(
      peer.inbox.every(({ number }) => number < message.number),
      'twice or out of order',
      frames,
    )
    peer.inbox.push(message)
  }
}

/** Lets the socket under test receive a message, if it has one. `interruption` runs in the cell's gap. */
export function* readMessage(bed: Bed, interruption?: Steps): Steps<boolean> {
  const frames = yield* readFrames(bed, bed.socket, interruption)
  if (frames.length === 0) return false
  const id = bed.cell.role.type === 'ROUTER' ? frames.shift() : undefined
  const message = identify(bed, frames, [])
  // A connection that has lost its id gets a generated one
  const isFromSender = id?.startsWith('p') ? id === message.peer?.id : !bed.isServed(message.peer)
  check(id === undefined || isFromSender, 'the wrong sender', [id, frames])
  const earlier = bed.inbox.filter(({ peer }) => peer === message.peer)
  check(
    earlier.every(({ number }) => number < message.number),
    'twice or out of order',
    frames,
  )
  bed.inbox.push(message)
  return true
}

/** Returns the frames of the next message that is not a subscription, or none. */
function* readFrames(bed: Bed, socket: Zsock, interruption?: Steps): Steps<string[]> {
  const frames: string[] = []
  do {
    if (interruption && frames.length === bed.cell.gap) yield* interruption
    // Polling takes the first frame in advance, which would leave a plain receive untested
    const frame =
      interruption && frames.length === 0 ? zstr.recvNowait(socket) : yield* pollAndReceive(bed, socket)
    if (frame === null) {
      check(frames.length === 0, 'the rest of a message is missing', frames)
      break
    }
    frames.push(frame)
  } while (zsock.rcvmore(socket))
  return [SUBSCRIBE, UNSUBSCRIBE].includes(`${frames}`)
    ? yield* readFrames(bed, socket, interruption)
    : frames
}

function identify(bed: Bed, frames: string[], envelope: string[]): Message {
  const message = bed.sent.find((each) => `${frames}` === `${[...envelope, ...each.frames]}`)
  check(message, 'a message that was never sent', frames)
  return message
}
