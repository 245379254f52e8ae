// The cells in which the socket under test sends.

import { zframe, zsock } from '../../../src/index.ts'
import { type Bed, check, type Peer, type Steps } from './bed.ts'
import { controlOf, nameCell, range } from './cells.ts'
import { happen } from './events.ts'
import { drain, pollAndReceive } from './reading.ts'
import { sendFrame, sendFrames } from './sockets.ts'

/** The messages that each peer gets if nothing happens, by the name of the control cell. */
const controls = new Map<string, string[]>()

/** The cell's control must have run before. */
export function* runSending(bed: Bed): Steps {
  const { role, turn } = bed.cell
  yield* bed.connectPeers()
  yield* fillQueues(bed)
  if (role.reach === 'next') for (const _ of range(turn)) yield* send(bed)
  yield* send(bed, bed.peers[turn], happen(bed))
  yield* drainAll(bed)
  compareWithControl(bed)
  if (bed.isOpen(bed.socket)) yield* checkLaterMessages(bed)
}

/** A small queue takes two messages. With `nodrop`, the interrupted message must be the one that fills it. */
function* fillQueues(bed: Bed): Steps {
  const { role, states } = bed.cell
  if (!states.includes('full')) return
  for (const _ of range(role.option === 'setXpubNodrop' ? 1 : 3))
    for (const peer of role.reach === 'all' ? [undefined] : bed.peers) yield* send(bed, peer)
}

function* send(bed: Bed, peer?: Peer, interruption?: Steps): Steps {
  const { role, gap, mode } = bed.cell
  if (role.type === 'REP' && peer) yield* receiveRequest(bed, peer)
  const frames = [...(role.type === 'ROUTER' && peer ? [peer.id] : []), ...bed.compose(peer).frames]
  for (const [index, frame] of frames.entries()) {
    if (interruption && index === gap) yield* interruption
    if (!bed.isOpen(bed.socket)) return
    const waits = index > 0 && mode === 'wait'
    const flags = (index < frames.length - 1 ? zframe.MORE : 0) | (waits ? 0 : zframe.DONTWAIT)
    if (sendFrame(bed.socket, frame, flags)) continue
    check(!waits, 'a send hangs in the middle of a message')
    if (index === 0) return
  }
  // This throws EFSM if the REQ has not finished its request
  if (role.type === 'REQ') yield* pollAndReceive(bed, bed.socket)
}

function* receiveRequest(bed: Bed, peer: Peer): Steps {
  zsock.events(peer.socket)
  sendFrames(peer.socket, ['', 'request'])
  check(yield* pollAndReceive(bed, bed.socket), 'a request is lost')
}

function* drainAll(bed: Bed): Steps {
  yield* bed.settle()
  for (const peer of bed.peers) yield* drain(bed, peer)
  yield* bed.settle(1)
}

function compareWithControl(bed: Bed): void {
  const name = nameCell(controlOf(bed.cell))
  // A socket that closes never completes the interrupted message
  const unfinished = bed.isOpen(bed.socket) ? undefined : `${bed.sent.length - 1}`
  const outcome = bed.peers.map(({ inbox }) => `${inbox.map(({ number }) => number)}`)
  if (bed.cell.events.length === 0) controls.set(name, outcome)
  const control = controls.get(name)
  check(control, 'the control has failed')
  for (const [index, numbers] of control.entries()) {
    const expected = `${numbers.split(',').filter((number) => number !== unfinished)}`
    check(bed.peers[index]?.hasLeft || outcome[index] === expected, 'a peer that stays is affected', {
      outcome,
      control,
    })
  }
}

function* checkLaterMessages(bed: Bed): Steps {
  const { role, link } = bed.cell
  const [first, served] = [bed.sent.length, bed.servedPeers()]
  for (const peer of role.reach === 'all' ? [undefined] : role.reach === 'named' ? served : bed.peers)
    yield* send(bed, peer)
  yield* drainAll(bed)
  for (const { id, inbox } of bed.peers)
    check(role.reach !== 'named' || inbox.every(({ peer }) => peer?.id === id), 'the wrong receiver', id)
  for (const { id, inbox, state } of served)
    check(
      inbox.some(({ number }) => number >= first) === (state !== 'unsubscribed'),
      'later messages do not flow',
      id,
    )
  // Without `immediate`, a socket that connects also queues for a peer that has left
  if (link.attachment === 'connect' || served.every(({ state }) => state === 'unsubscribed')) return
  check(
    served.some(({ inbox }) => inbox.some(({ number }) => number === first)),
    'the next message is lost',
  )
}
