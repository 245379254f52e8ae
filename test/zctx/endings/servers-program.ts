// Queues messages in servers that connect, and ends their context or the process. It never closes the authenticator.

import { Authenticator, Context, Push, zauth, zctx, zmq, zsocket, zstr } from '../../../src/index.ts'
import { MESSAGES, reportEnd } from './messages.ts'

export interface Server {
  readonly address: string
  readonly mechanism: 'CURVE' | 'PLAIN'
  readonly enforcesDomain: boolean
}

export interface ServersPlan {
  readonly servers: Server[]
  readonly ending: keyof typeof ENDINGS
  readonly secretKey: string
  readonly allowed: { readonly publicKey: string; readonly username: string; readonly password: string }
  /** Whether a handler, which accepts all clients, has the last word. Only the classes have handlers. */
  readonly hasHandler: boolean
}

const { servers, ending, secretKey, allowed, hasHandler }: ServersPlan = JSON.parse(String(process.argv[2]))
const passwords = new Map([[allowed.username, allowed.password]])

function sendByClasses(options: { context?: Context }): Push[] {
  const authenticator = new Authenticator({ ...options, curve: [allowed.publicKey], plain: passwords })
  if (hasHandler) authenticator.use(() => ({ status: 200 }))
  return servers.map(({ address, mechanism, enforcesDomain }) => {
    const security =
      mechanism === 'CURVE' ? { curveServer: true, curveSecretKey: secretKey } : { plainServer: true }
    const socket = new Push({ ...options, ...security, zapDomain: 'shop', zapEnforceDomain: enforcesDomain })
    socket.connect(address)
    for (const each of MESSAGES) socket.trySend(each)
    return socket
  })
}

function sendByNamespaces(context: zctx.Zctx): zsocket.Zsocket[] {
  zctx.setLinger(context, -1)
  const authenticator = zauth.new(context)
  zauth.configureCurve(authenticator, '*', [allowed.publicKey])
  zauth.configurePlain(authenticator, '*', passwords)
  return servers.map(({ address, mechanism, enforcesDomain }) => {
    const socket = zsocket.new(context, zmq.PUSH)
    if (mechanism === 'CURVE') {
      zsocket.setCurveServer(socket, true)
      zsocket.setCurveSecretkey(socket, secretKey)
    } else zsocket.setPlainServer(socket, true)
    zsocket.setZapDomain(socket, 'shop')
    zsocket.setZapEnforceDomain(socket, enforcesDomain)
    zsocket.connect(socket, address)
    for (const each of MESSAGES) zstr.send(socket, each)
    return socket
  })
}

/** Reports the end at exit. The listener also keeps the sockets, and so their context, from being garbage-collected. */
function keepUntilExit(sockets: unknown[]): void {
  process.on('exit', () => sockets.length > 0 && reportEnd())
}

const ENDINGS = {
  'context.close()': () => {
    const context = new Context()
    sendByClasses({ context })
    reportEnd()
    context.close()
  },
  'zctx.destroy': () => {
    const context = zctx.new()
    sendByNamespaces(context)
    reportEnd()
    zctx.destroy(context)
  },
  'a normal end, with the default context': () => keepUntilExit(sendByClasses({})),
  'process.exit, with a zctx': () => {
    keepUntilExit(sendByNamespaces(zctx.new()))
    process.exit(0)
  },
}

ENDINGS[ending]()
