import { invalidValue } from '../common/errors.ts'
import * as zmq from '../raw/generated/constants.ts'
import type { Side } from './settings.ts'

/** The socket types, by their names in CZMQ. */
const SOCKET_TYPES: Readonly<Record<string, number>> = {
  PAIR: zmq.PAIR,
  PUB: zmq.PUB,
  SUB: zmq.SUB,
  REQ: zmq.REQ,
  REP: zmq.REP,
  DEALER: zmq.DEALER,
  ROUTER: zmq.ROUTER,
  PULL: zmq.PULL,
  PUSH: zmq.PUSH,
  XPUB: zmq.XPUB,
  XSUB: zmq.XSUB,
}

export function parseSocketType(name: string): number {
  const type = Object.hasOwn(SOCKET_TYPES, name) ? SOCKET_TYPES[name] : undefined
  if (type === undefined) throw invalidValue('args[0]', "must be the name of a socket type, such as 'PULL'")
  return type
}

export function parseSide(name: string): Side {
  if (name === 'FRONTEND') return 'frontend'
  if (name === 'BACKEND') return 'backend'
  throw invalidValue('args[0]', "must be 'FRONTEND' or 'BACKEND'")
}
