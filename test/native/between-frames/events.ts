// What can happen between two frames.

import { zsock } from '../../../src/index.ts'
import { type Bed, check, type Peer, type Steps } from './bed.ts'
import type { Verb } from './cells.ts'
import { drain } from './reading.ts'
import { detach, MINUTE_MS, SUBSCRIBE, sendFrame, sendFrames, UNSUBSCRIBE } from './sockets.ts'

const ACTIONS: Record<Exclude<Verb, 'drain' | 'restart'>, (bed: Bed, peer: Peer) => void> = {
  join: (bed) => bed.addPeer('ready'),
  close: closePeer,
  /** The socket under test closes, and lingers. */
  exit(bed) {
    zsock.setLinger(bed.socket, MINUTE_MS)
    bed.close(bed.socket)
  },
  /** The peer ends the connection, and stays open. */
  leave(bed, peer) {
    if (bed.isInproc && peer.binds) return
    peer.hasLeft ||= detach(peer.socket, peer.binds ? 'unbind' : 'disconnect', peer.address)
  },
  /** The socket under test ends the connection. */
  drop(bed, peer) {
    peer.hasLeft ||= detach(bed.socket, peer.binds ? 'disconnect' : 'unbind', peer.address)
  },
  speak(bed, peer) {
    if (!peer.hasLeft) bed.speak(peer)
  },
  /** The peer closes in the middle of a message of its own. */
  abandon(bed, peer) {
    if (!peer.hasLeft) sendFrames(peer.socket, [...bed.envelope, 'ma', 'mb', 'mc'], (bed.cell.gap % 2) + 1)
    closePeer(bed, peer)
  },
  /** The peer subscribes or unsubscribes. */
  toggle(bed, peer) {
    if (!bed.isOpen(peer.socket)) return
    peer.state = peer.state === 'unsubscribed' ? 'ready' : 'unsubscribed'
    sendFrame(peer.socket, peer.state === 'ready' ? SUBSCRIBE : UNSUBSCRIBE)
  },
  /** A new peer takes over the routing id. */
  twin(bed, peer) {
    bed.addPeer('ready', peer.id)
    peer.hasLeft = true
  },
}

/** Runs the cell's events. */
export function* happen(bed: Bed): Steps {
  for (const { verb, peer: index } of bed.cell.events) {
    const peer = bed.peers[index]
    check(peer, 'the event has no peer')
    if (verb === 'drain') yield* drain(bed, peer)
    else if (verb === 'restart') yield* restart(bed, peer)
    else ACTIONS[verb](bed, peer)
    yield
    if (bed.cell.depth === 'settled') yield* bed.settle()
  }
  yield* bed.exchangeHeartbeats()
  if (bed.isOpen(bed.socket)) zsock.events(bed.socket)
}

function closePeer(bed: Bed, peer: Peer): void {
  bed.close(peer.socket)
  peer.hasLeft = true
}

function* restart(bed: Bed, peer: Peer): Steps {
  if (!bed.isOpen(peer.socket)) return
  closePeer(bed, peer)
  yield
  bed.addPeer('ready', peer.id, bed.isInproc ? undefined : peer.address)
  if (!bed.isInproc && peer.binds) yield 'timers'
}
