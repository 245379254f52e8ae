import {
  type AuthenticationHandler,
  Authenticator,
  CzmqError,
  curveClient,
  curveServer,
  Dealer,
  Pull,
  Push,
  poll,
  Router,
  types,
} from '../../../src/index.ts'
import { type AnySocket, type Api, NEVER_MS, type Received, type SocketPlan } from './api.ts'
import { type Credentials, passwordOf } from './credentials.ts'
import type { Setup } from './scope.ts'

const CLASSES = { PUSH: Push, PULL: Pull, DEALER: Dealer, ROUTER: Router }

type Reader = Pull | Dealer | Router

export function createClassesApi({ mechanism }: Setup, credentials: Credentials): Api {
  let authenticator: Authenticator

  function secure(
    socket: Push | Reader,
    { name, domain, listed }: SocketPlan,
    handler?: AuthenticationHandler,
  ): void {
    const { [name]: certificate, server } = credentials.certificates
    if (name === 'server') {
      Object.assign(socket, { zapDomain: domain, zapEnforceDomain: true })
      if (mechanism === 'PLAIN') socket.plainServer = true
      if (mechanism === 'CURVE')
        curveServer(socket, { certificate, allow: credentials.keysOf(domain, listed), handler })
      return
    }
    if (mechanism === 'PLAIN') Object.assign(socket, { plainUsername: name, plainPassword: passwordOf(name) })
    if (mechanism === 'CURVE') curveClient(socket, { certificate, serverKey: server.publicKey })
  }

  return {
    startAuthenticator(handler) {
      authenticator = new Authenticator()
      if (handler && mechanism !== 'CURVE') authenticator.use(handler)
    },
    closeAuthenticator: () => authenticator.close(),
    allow(domain, names) {
      if (mechanism === 'CURVE') authenticator.curve(credentials.keysOf(domain, names), { domain })
      if (mechanism === 'PLAIN') authenticator.plain(credentials.passwordsOf(domain, names), { domain })
    },
    open(plan, handler) {
      const { type, name, linger, heartbeatInterval, heartbeatTimeout } = plan
      const options = {
        reconnectInterval: 20,
        handshakeInterval: NEVER_MS,
        heartbeatInterval,
        heartbeatTimeout,
      }
      const socket = new CLASSES[type](options)
      if (linger !== undefined) socket.linger = linger
      if (socket instanceof Dealer) socket.routingId = name
      secure(socket, plan, handler)
      return adapt(socket)
    },
    probe(address) {
      const socket = new Push({ linger: 0 })
      socket.connect(address)
      return () => socket.close()
    },
  }
}

function adapt(socket: Push | Reader): AnySocket {
  return {
    attach: (verb, address) => socket[verb](address),
    trySend: (frames) => (socket as Push).trySend(frames),
    isReadable: () => socket.readable,
    poll: () => poll([socket as Reader]),
    tryReceive: () => tryReceive(socket as Reader),
    useEvents: () => socket.events.on('disconnect', () => {}),
    close(linger) {
      if (linger !== undefined) socket.linger = linger
      socket.close()
    },
  }
}

async function tryReceive(socket: Reader): Promise<Received | null> {
  try {
    using message = await types.Message.recv(socket, { timeout: 0 })
    return { frames: [...message].map(String), userId: message.metadata('User-Id') ?? '' }
  } catch (error) {
    if (error instanceof CzmqError && error.code === 'EAGAIN') return null
    throw error
  }
}
