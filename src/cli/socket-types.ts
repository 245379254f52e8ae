import {
  type Context,
  Dealer,
  Pair,
  Publisher,
  Pull,
  Push,
  Reply,
  Request,
  Router,
  type Socket,
  Subscriber,
  XPublisher,
  XSubscriber,
} from '../index.ts'

type InContext = { context: Context }

/** The socket types by short name. `binds` says whether the type binds or connects by default, as in CZMQ. */
export const SOCKET_TYPES = {
  push: { make: (options?: InContext): Socket => new Push(options), binds: false },
  pull: { make: (options?: InContext): Socket => new Pull(options), binds: true },
  pub: { make: (options?: InContext): Socket => new Publisher(options), binds: true },
  sub: { make: (options?: InContext): Socket => new Subscriber(options), binds: false },
  xpub: { make: (options?: InContext): Socket => new XPublisher(options), binds: true },
  xsub: { make: (options?: InContext): Socket => new XSubscriber(options), binds: false },
  req: { make: (options?: InContext): Socket => new Request(options), binds: false },
  rep: { make: (options?: InContext): Socket => new Reply(options), binds: true },
  dealer: { make: (options?: InContext): Socket => new Dealer(options), binds: false },
  router: { make: (options?: InContext): Socket => new Router(options), binds: true },
  pair: { make: (options?: InContext): Socket => new Pair(options), binds: false },
} as const

/** The short name of a socket type. */
export type TypeName = keyof typeof SOCKET_TYPES

/** Whether a socket is a PUB or XPUB. These types drop messages by design if no peer can receive them. */
export function isPublisher(socket: Socket): boolean {
  return socket instanceof Publisher || socket instanceof XPublisher
}
