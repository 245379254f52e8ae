// Lists the cells: each state of a socket and its peers, with each event at each point in a message.

import { INPROC, isWholeScope, type Link, nameLink, WIRE_LINKS } from './links.ts'
import type { Role, Side } from './roles.ts'

/** A `ready` peer has an empty queue. */
export type PeerState = 'ready' | 'full' | 'unsubscribed'

/** `events.ts` has the meaning of each verb. */
export type Verb =
  'join' | 'exit' | 'close' | 'leave' | 'drop' | 'restart' | 'drain' | 'speak' | 'abandon' | 'toggle' | 'twin'

export interface CellEvent {
  verb: Verb
  /** The index of the peer. `join` and `exit` ignore it. */
  peer: number
}

export interface Cell {
  side: Side
  role: Role
  link: Link
  states: PeerState[]
  /** Selects the peer whose message the events interrupt. */
  turn: number
  /** The number of frames before the events. */
  gap: number
  /** `noticed`: only the socket under test processes its commands, once. `settled`: all do, until none is left. */
  depth: 'noticed' | 'settled'
  /** Whether a send may wait for the frames after the first. */
  mode: 'wait' | 'nowait'
  events: CellEvent[]
}

type Setting = Pick<Cell, 'side' | 'role' | 'link'>

/** The most peers of a cell, including one for each event that adds a peer. */
export const MAX_PEERS = 5

export const LINKS: Link[] = [
  INPROC,
  ...WIRE_LINKS.filter(
    ({ transport, hasHeartbeats }) => isWholeScope || (transport === 'ipc' && !hasHeartbeats),
  ),
]

/** Returns the most peers with which single events are tried, and the most for pairs of events. */
function peerLimits({ role, link }: Setting): { single: number; pair: number } {
  const isInproc = link.transport === 'inproc'
  const pair = isInproc && isWholeScope ? 2 : 0
  if (role.type === 'PAIR') return { single: 1, pair }
  // The index of a round-robin can only go wrong with three peers. The other types share the code of these two
  const isPipeline = role.type === 'PUSH' || role.type === 'PULL'
  if (!isWholeScope) return { single: isInproc ? (isPipeline ? 3 : 2) : 1, pair }
  if (isInproc) return { single: 4, pair }
  return { single: link.transport === 'tcp' && !link.hasHeartbeats ? 3 : 2, pair }
}

export function* cellsOf(setting: Setting): Generator<Cell> {
  const limits = peerLimits(setting)
  for (let count = 1; count <= limits.single; count++) {
    for (const states of sequences(statesOf(setting), count)) {
      const events = eventsOf(setting, states)
      const pairs = count <= limits.pair ? sequences(events, 2) : []
      for (const point of pointsOf(setting, states)) {
        for (const each of [...sequences(events, 1), ...pairs])
          yield { ...setting, states, ...point, events: each }
        if (setting.side === 'send')
          yield { ...setting, states, ...point, events: [{ verb: 'exit', peer: 0 }] }
      }
    }
  }
}

/** Returns the cell with the same start, in which nothing happens. */
export function controlOf(cell: Cell): Cell {
  return { ...cell, gap: 1, depth: 'noticed', mode: 'wait', events: [] }
}

export function nameCell({ side, role, link, states, turn, gap, depth, mode, events }: Cell): string {
  const happening = events.map(({ verb, peer }) => `${verb}${peer}`).join('+')
  return [side, role.name, nameLink(link), states, `turn${turn}`, `gap${gap}`, depth, mode, happening].join(
    '/',
  )
}

export function range(length: number): number[] {
  return [...Array(length).keys()]
}

function sequences<Item>(items: Item[], length: number): Item[][] {
  if (length === 0) return [[]]
  return sequences(items, length - 1).flatMap((start) => items.map((item) => [...start, item]))
}

/** The system has buffers of its own, and an XPUB reads at once, so a send never finds these queues full. */
function statesOf({ side, role, link }: Setting): PeerState[] {
  const isInproc = link.transport === 'inproc'
  if (side === 'receive') return isInproc && role.type !== 'REQ' ? ['ready', 'full'] : ['full']
  if (!isInproc || role.type === 'XSUB') return ['ready']
  return role.peerType === 'XSUB' ? ['ready', 'full', 'unsubscribed'] : ['ready', 'full']
}

function eventsOf({ side, role }: Setting, states: PeerState[]): CellEvent[] {
  const events = states.flatMap((state, peer) => {
    const verbs: Verb[] = ['close', 'leave', 'drop', 'restart']
    if (side === 'receive') verbs.push('speak', 'abandon')
    if (side === 'send' && state === 'full') verbs.push('drain')
    if (side === 'send' && role.peerType === 'XSUB') verbs.push('toggle')
    if (role.option === 'setRouterHandover') verbs.push('twin')
    return verbs.map((verb) => ({ verb, peer }))
  })
  return [{ verb: 'join', peer: 0 }, ...events]
}

function* pointsOf(
  setting: Setting,
  states: PeerState[],
): Generator<Pick<Cell, 'turn' | 'gap' | 'depth' | 'mode'>> {
  const { side, role } = setting
  const modes = side === 'send' && role.reach === 'next' ? (['wait', 'nowait'] as const) : (['wait'] as const)
  for (const turn of range(countTurns(setting, states)))
    for (const gap of role.type === 'ROUTER' ? [1, 2, 3] : [1, 2])
      for (const depth of ['noticed', 'settled'] as const)
        for (const mode of modes) yield { turn, gap, depth, mode }
}

function countTurns({ side, role }: Setting, states: PeerState[]): number {
  if (side === 'receive') return states.filter((state) => state === 'full').length
  if (role.reach === 'next') return states.filter((state) => state === 'ready').length
  return role.reach === 'named' ? states.length : 1
}
