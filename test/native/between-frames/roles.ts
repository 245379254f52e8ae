export type TypeName =
  'PUSH' | 'PULL' | 'DEALER' | 'ROUTER' | 'REQ' | 'REP' | 'PAIR' | 'PUB' | 'SUB' | 'XPUB' | 'XSUB'

/** A socket under test. The type of its peers hides no frame, and filters nothing. */
export interface Role {
  name: string
  type: TypeName
  peerType: TypeName
  /** Which peers get a message that the socket sends. */
  reach?: 'next' | 'named' | 'all'
  /** The function of `zsock` that turns on an option. */
  option?: 'setReqRelaxed' | 'setRouterMandatory' | 'setRouterHandover' | 'setXpubNodrop'
}

const ROLES: Role[] = [
  { name: 'PUSH', type: 'PUSH', peerType: 'PULL', reach: 'next' },
  { name: 'DEALER', type: 'DEALER', peerType: 'DEALER', reach: 'next' },
  { name: 'REQ', type: 'REQ', peerType: 'ROUTER', reach: 'next', option: 'setReqRelaxed' },
  { name: 'PAIR', type: 'PAIR', peerType: 'PAIR', reach: 'next' },
  { name: 'REP', type: 'REP', peerType: 'DEALER', reach: 'named' },
  { name: 'ROUTER', type: 'ROUTER', peerType: 'DEALER', reach: 'named' },
  {
    name: 'ROUTER-mandatory',
    type: 'ROUTER',
    peerType: 'DEALER',
    reach: 'named',
    option: 'setRouterMandatory',
  },
  {
    name: 'ROUTER-handover',
    type: 'ROUTER',
    peerType: 'DEALER',
    reach: 'named',
    option: 'setRouterHandover',
  },
  { name: 'PUB', type: 'PUB', peerType: 'XSUB', reach: 'all' },
  { name: 'XPUB', type: 'XPUB', peerType: 'XSUB', reach: 'all' },
  { name: 'XPUB-nodrop', type: 'XPUB', peerType: 'XSUB', reach: 'all', option: 'setXpubNodrop' },
  { name: 'XSUB', type: 'XSUB', peerType: 'XPUB', reach: 'all' },
  { name: 'PULL', type: 'PULL', peerType: 'PUSH' },
  { name: 'SUB', type: 'SUB', peerType: 'PUB' },
]

/** The roles that add nothing to the tests of receiving. */
const SENDERS_ONLY = ['PUSH', 'PUB', 'ROUTER-mandatory', 'XPUB-nodrop']

export type Side = 'send' | 'receive'

export function rolesOf(side: Side): Role[] {
  return ROLES.filter(({ name, reach }) => (side === 'send' ? reach : !SENDERS_ONLY.includes(name)))
}
