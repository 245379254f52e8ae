// The cells in which the socket under test receives.

import { type Bed, check, type Steps } from './bed.ts'
import { range } from './cells.ts'
import { happen } from './events.ts'
import { pollAndReceive, readMessage } from './reading.ts'
import { sendFrame } from './sockets.ts'

export function* runReceiving(bed: Bed): Steps {
  // The peers of a REQ send only replies
  const peersBegin = bed.cell.role.type !== 'REQ'
  yield* bed.connectPeers()
  if (peersBegin) for (const peer of [...bed.peers, ...bed.peers]) if (peer.state === 'full') bed.speak(peer)
  yield* bed.settle(1)
  for (const _ of range(bed.cell.turn)) yield* receive(bed)
  check(yield* receive(bed, happen(bed)), 'the cell has no message')
  yield* receiveAll(bed)

  const first = bed.sent.length
  if (peersBegin) for (const peer of bed.servedPeers()) bed.speak(peer)
  yield* receiveAll(bed)
  for (const message of bed.sent.filter(({ isDue, peer }) => peersBegin && isDue && bed.isServed(peer)))
    check(bed.inbox.includes(message), 'a message is lost', message.frames)
  for (const served of bed.servedPeers())
    check(
      bed.inbox.some(({ peer, number }) => peer === served && number >= first),
      'a peer is not heard',
      served.id,
    )
}

function* receive(bed: Bed, interruption?: Steps): Steps<boolean> {
  const { type } = bed.cell.role
  if (type === 'REQ' && !(yield* requestReply(bed))) return false
  const hasRead = yield* readMessage(bed, interruption)
  if (hasRead && type === 'REP') sendFrame(bed.socket, 'reply')
  return hasRead
}

function* requestReply(bed: Bed): Steps<boolean> {
  if (!sendFrame(bed.socket, 'request')) return false
  yield* bed.settle(1)
  for (const peer of bed.servedPeers()) {
    for (;;) {
      const frame = yield* pollAndReceive(bed, peer.socket)
      if (frame === null) break
      if (frame === 'request') bed.speak(peer)
    }
  }
  yield* bed.settle(1)
  return true
}

function* receiveAll(bed: Bed): Steps {
  yield* bed.settle()
  if (bed.cell.role.type === 'REQ') {
    for (const _ of range(2 * bed.peers.length)) yield* receive(bed)
    return
  }
  // The end of one connection can admit the messages of another
  do {
    while (yield* receive(bed));
    yield* bed.settle()
  } while (yield* receive(bed))
}
