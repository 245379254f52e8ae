import { type Zsock, zsock } from '../../../src/index.ts'
import { type Cell, type PeerState, range } from './cells.ts'
import type { TypeName } from './roles.ts'
import { MINUTE_MS, openSocket, sendFrames, subscribe } from './sockets.ts'

/** Each `yield` waits until libzmq is idle. `yield 'timers'` also waits for reconnections and heartbeats. */
export type Steps<Result = void> = Generator<'timers' | undefined, Result, void>

export interface Peer {
  socket: Zsock
  id: string
  address: string
  binds: boolean
  state: PeerState
  inbox: Message[]
  /** Whether its connection has been ended. */
  hasLeft: boolean
}

export interface Message {
  number: number
  /** The peer that sends it, or that it is addressed to. */
  peer: Peer | undefined
  frames: string[]
  /** Whether it must arrive if its sender stays. */
  isDue: boolean
}

/** A high-water mark that no cell reaches. */
const ROOMY = 99
/** Nothing makes room while a send waits, so a send that waits at all reaches this limit. */
const SEND_TIMEOUT_MS = 100

export function check(isRight: unknown, fault: string, detail?: unknown): asserts isRight {
  if (!isRight) throw new Error(detail === undefined ? fault : `${fault}: ${JSON.stringify(detail)}`)
}

/** The sockets of one cell, and the messages that they have exchanged. */
export class Bed {
  readonly cell: Cell
  readonly isInproc: boolean
  /** The socket under test. */
  readonly socket: Zsock
  /** The frames that peers send and receive before each message. */
  readonly envelope: string[]
  readonly peers: Peer[] = []
  readonly sent: Message[] = []
  readonly inbox: Message[] = []
  readonly #openSockets = new Set<Zsock>()
  readonly #addresses: string[]

  constructor(cell: Cell, addresses: string[]) {
    const { role, link } = cell
    this.cell = cell
    this.#addresses = addresses
    this.isInproc = link.transport === 'inproc'
    this.envelope = role.type === 'REQ' ? ['tested', ''] : role.type === 'REP' ? [''] : []
    this.socket = this.#open(role.type, 'tested', this.isInproc ? 1 : ROOMY)
    zsock.setSndtimeo(this.socket, SEND_TIMEOUT_MS)
    if (role.option) zsock[role.option](this.socket, 1)
    if (role.option === 'setReqRelaxed') zsock.setReqCorrelate(this.socket, 0)
    if (link.attachment === 'immediate') zsock.setImmediate(this.socket, 1)
    subscribe(this.socket, role.type)
  }

  *connectPeers(): Steps {
    for (const state of this.cell.states) {
      this.addPeer(state)
      yield* this.settle(this.isInproc ? 1 : 3)
    }
    yield* this.exchangeHeartbeats()
  }

  /** With `usedAddress`, the socket under test is already bound or connected. */
  addPeer(state: PeerState, id = `p${this.peers.length}`, usedAddress?: string): void {
    const { role, link, events } = this.cell
    const address = usedAddress ?? this.#addresses[this.peers.length]
    check(address, 'the cell has too many peers')
    // Over inproc, only the side that has connected can end the connection
    const binds = this.isInproc
      ? events.some(({ verb, peer }) => verb === 'drop' && peer === this.peers.length)
      : link.attachment !== 'bind'
    const socket = this.#open(role.peerType, id, state === 'full' && this.isInproc ? 1 : ROOMY)
    // A peer whose id was handed over would take it back at an unknown time
    zsock.setReconnectIvl(socket, MINUTE_MS)
    if (binds) zsock.bind(socket, address)
    if (!usedAddress) zsock[binds ? 'connect' : 'bind'](this.socket, address)
    if (!binds) zsock.connect(socket, address)
    if (state !== 'unsubscribed') subscribe(socket, role.peerType)
    this.peers.push({ socket, id, address, binds, state, inbox: [], hasLeft: false })
  }

  /** Lets all sockets process their commands, and those that result from them. */
  *settle(rounds = 3): Steps {
    for (const _ of range(rounds)) {
      yield
      for (const socket of this.#openSockets) zsock.events(socket)
    }
  }

  *exchangeHeartbeats(): Steps {
    if (this.cell.link.hasHeartbeats) yield 'timers'
  }

  compose(peer?: Peer): Message {
    const number = this.sent.length
    const message = { number, peer, frames: ['a', 'b', 'c'].map((part) => `m${number}${part}`), isDue: false }
    this.sent.push(message)
    return message
  }

  /** Lets a peer send a message. */
  speak(peer: Peer): void {
    // A send processes commands only once a millisecond, so a PUB may not know yet that it has room
    zsock.events(peer.socket)
    const message = this.compose(peer)
    const isAccepted = sendFrames(peer.socket, [...this.envelope, ...message.frames])
    // Some types drop a message if their queue is full
    const unread = this.sent.filter((each) => each.peer === peer && !this.inbox.includes(each))
    message.isDue = isAccepted && unread.length <= 2
  }

  /** Of several peers with one id, or at a PAIR, only one is served. */
  isServed(peer: Peer | undefined): boolean {
    if (!peer || peer.hasLeft) return false
    const { type, reach, option } = this.cell.role
    const rivals = this.peers.filter(
      ({ hasLeft, id }) => !hasLeft && (type === 'PAIR' || (reach === 'named' && id === peer.id)),
    )
    return (rivals.at(option === 'setRouterHandover' ? -1 : 0) ?? peer) === peer
  }

  servedPeers(): Peer[] {
    return this.peers.filter((peer) => this.isServed(peer))
  }

  isOpen(socket: Zsock): boolean {
    return this.#openSockets.has(socket)
  }

  close(socket: Zsock): void {
    this.#openSockets.delete(socket)
    zsock.destroy(socket)
  }

  closeAll(): void {
    for (const socket of this.#openSockets) this.close(socket)
  }

  #open(type: TypeName, id: string, limit: number): Zsock {
    const socket = openSocket(type, this.cell.link, limit)
    this.#openSockets.add(socket)
    if (type === 'DEALER' || type === 'REQ') zsock.setIdentity(socket, id)
    return socket
  }
}
