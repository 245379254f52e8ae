/** The names of libzmq's stable socket types. The index of a name is its number. */
export const SOCKET_TYPE_NAMES = [
  'PAIR',
  'PUB',
  'SUB',
  'REQ',
  'REP',
  'DEALER',
  'ROUTER',
  'PULL',
  'PUSH',
  'XPUB',
  'XSUB',
  'STREAM',
] as const
