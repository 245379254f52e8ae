import {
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

/** The socket types by short name. `binds` says whether the type binds or connects by default, as in CZMQ. */
export const SOCKET_TYPES = {
  push: { make: (): Socket => new Push(), binds: false },
  pull: { make: (): Socket => new Pull(), binds: true },
  pub: { make: (): Socket => new Publisher(), binds: true },
  sub: { make: (): Socket => new Subscriber(), binds: false },
  xpub: { make: (): Socket => new XPublisher(), binds: true },
  xsub: { make: (): Socket => new XSubscriber(), binds: false },
  req: { make: (): Socket => new Request(), binds: false },
  rep: { make: (): Socket => new Reply(), binds: true },
  dealer: { make: (): Socket => new Dealer(), binds: false },
  router: { make: (): Socket => new Router(), binds: true },
  pair: { make: (): Socket => new Pair(), binds: false },
} as const

/** The short name of a socket type. */
export type TypeName = keyof typeof SOCKET_TYPES
