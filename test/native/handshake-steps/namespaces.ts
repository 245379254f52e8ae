import { CzmqError, type Zsock, zauth, zctx, zframe, zmonitor, zmq, zsock, zstr } from '../../../src/index.ts'
import { type AnySocket, type Api, NEVER_MS, type Received, type SocketPlan } from './api.ts'
import { type Credentials, passwordOf } from './credentials.ts'
import type { Setup } from './scope.ts'
import { waitUntil } from './waiting.ts'

export function createNamespacesApi({ mechanism }: Setup, credentials: Credentials): Api {
  let authenticator: zauth.Zauth

  function secure(socket: Zsock, { name, domain }: SocketPlan): void {
    const { [name]: certificate, server } = credentials.certificates
    if (mechanism === 'CURVE') {
      zsock.setCurvePublickey(socket, certificate.publicKey)
      zsock.setCurveSecretkey(socket, certificate.secretKey ?? '')
    }
    if (name === 'server') {
      zsock.setZapDomain(socket, domain)
      zsock.setZapEnforceDomain(socket, true)
      if (mechanism === 'PLAIN') zsock.setPlainServer(socket, true)
      if (mechanism === 'CURVE') zsock.setCurveServer(socket, true)
      return
    }
    if (mechanism === 'CURVE') zsock.setCurveServerkey(socket, server.publicKey)
    if (mechanism !== 'PLAIN') return
    zsock.setPlainUsername(socket, name)
    zsock.setPlainPassword(socket, passwordOf(name))
  }

  return {
    startAuthenticator() {
      authenticator = zauth.new(zctx.global())
    },
    closeAuthenticator: () => zauth.destroy(authenticator),
    allow(domain, names) {
      if (mechanism === 'CURVE')
        zauth.configureCurve(authenticator, domain, credentials.keysOf(domain, names))
      if (mechanism === 'PLAIN')
        zauth.configurePlain(authenticator, domain, credentials.passwordsOf(domain, names))
    },
    open(plan) {
      const socket = zsock.new(zmq[plan.type])
      zsock.setReconnectIvl(socket, 20)
      zsock.setHandshakeIvl(socket, NEVER_MS)
      zsock.setHeartbeatIvl(socket, plan.heartbeatInterval)
      zsock.setHeartbeatTimeout(socket, plan.heartbeatTimeout)
      zsock.setLinger(socket, plan.linger ?? -1)
      zsock.setSndtimeo(socket, 0)
      if (plan.type === 'DEALER') zsock.setIdentity(socket, plan.name)
      secure(socket, plan)
      return adapt(socket)
    },
    probe(address) {
      const socket = zsock.new(zmq.PUSH)
      zsock.connect(socket, address)
      return () => zsock.destroy(socket)
    },
  }
}

function adapt(socket: Zsock): AnySocket {
  let isClosed = false
  const isReadable = () => (zsock.events(socket) & zmq.POLLIN) !== 0
  return {
    attach: (verb, address) => zsock[verb](socket, address),
    trySend: (frames) => trySend(socket, frames),
    isReadable,
    async *poll() {
      for (;;) {
        await waitUntil(() => isClosed || isReadable())
        if (isClosed) return
        yield
      }
    },
    tryReceive: async () => tryReceive(socket),
    useEvents() {
      using monitor = zmonitor.new(socket)
      zmonitor.listen(monitor, 'ALL')
      zmonitor.start(monitor)
    },
    close(linger) {
      isClosed = true
      if (linger !== undefined) zsock.setLinger(socket, linger)
      zsock.destroy(socket)
    },
  }
}

function trySend(socket: Zsock, [first = '', ...others]: string[]): boolean {
  try {
    zstr.sendx(socket, first, ...others)
    return true
  } catch (error) {
    if (error instanceof CzmqError && error.code === 'EAGAIN') return false
    throw error
  }
}

function tryReceive(socket: Zsock): Received | null {
  const frames: string[] = []
  for (;;) {
    using frame = zframe.recvNowait(socket)
    if (frame === null) return frames.length === 0 ? null : { frames, userId: '' }
    frames.push(String(zframe.data(frame)))
    if (!zsock.rcvmore(socket)) return { frames, userId: zframe.meta(frame, 'User-Id') ?? '' }
  }
}
