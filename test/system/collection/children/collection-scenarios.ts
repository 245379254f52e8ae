/** Each scenario creates and drops objects for one round. Its result must not refer to them. */

import { C, type Handle, liveHandles, zctx, zsock, zsocket, zstr } from '../../../../src/index.ts'
import { absentPeer } from '../../../helpers/absent.ts'
import { collectUntil } from '../../../helpers/gc.ts'

const PUSH = 8
const PULL = 7
const ANY_ENDPOINT = 'tcp://127.0.0.1:*'
/** An address at which nothing listens. */
const ABSENT_ENDPOINT = absentPeer()

type Zctx = Handle<'zctx'>
type Zsocket = Handle<'zsocket'>

function repeat(count: number, make: (index: number) => void): void {
  for (let index = 0; index < count; index++) make(index)
}

function boundAndDropped(): number {
  return zsocket.bind(zsocket.new(zctx.new(), PULL), ANY_ENDPOINT)
}

/** Returns two sockets that hold the only references to their context. */
function pair(): [Zsocket, Zsocket] {
  const context = zctx.new()
  const sockets: [Zsocket, Zsocket] = [zsocket.new(context, PULL), zsocket.new(context, PUSH)]
  zsocket.bind(sockets[0], 'inproc://pair')
  zsocket.connect(sockets[1], 'inproc://pair')
  return sockets
}

async function socketsOutliveVariables(): Promise<string | null> {
  const [receiver, sender] = pair()
  repeat(10, () => void zctx.new())
  await collectUntil(() => liveHandles('zctx') === 1)
  zstr.send(sender, 'still there')
  return zstr.recvNowait(receiver)
}

async function contextOutlivesSockets(): Promise<string> {
  const context = zctx.new()
  repeat(50, () => void zsocket.new(context, PUSH))
  await collectUntil(() => liveHandles('zsocket') === 0)
  return `${liveHandles('zsocket')} ${zsocket.typeStr(zsocket.new(context, PULL))}`
}

async function portIsFree(): Promise<boolean> {
  const port = boundAndDropped()
  const context = C.zctx_new()
  const socket = C.zsocket_new(context, PULL)
  await collectUntil(() => C.zsocket_bind(socket, `tcp://127.0.0.1:${port}`) === port)
  const isBound = C.zsocket_unbind(socket, `tcp://127.0.0.1:${port}`) === 0
  C.zctx_destroy([context])
  return isBound
}

function queueMessage(linger: number, endpoint: string): void {
  const context = zctx.new()
  zctx.setLinger(context, linger)
  const socket = zsocket.new(context, PUSH)
  zsocket.connect(socket, endpoint)
  zstr.send(socket, 'last words')
}

/**
 * Returns the message of a collected socket. The receiver is a raw C socket, so that it is not collected
 * itself.
 */
async function awaitDelivery(): Promise<string | null> {
  const context = C.zctx_new()
  const socket = C.zsocket_new(context, PULL)
  queueMessage(-1, `tcp://127.0.0.1:${C.zsocket_bind(socket, ANY_ENDPOINT)}`)
  await collectUntil(() => liveHandles() === 0)
  C.zsock_set_rcvtimeo(socket, 30_000)
  const text = C.zstr_recv(socket)
  C.zctx_destroy([context])
  return text
}

function createShadowedContext(): [Zctx, Zctx] {
  const context = zctx.new()
  const shadow = zctx.shadow(context)
  zsocket.new(shadow, PUSH)
  zsocket.new(context, PULL)
  return [context, shadow]
}

async function shadowOutlivesVariables(): Promise<string> {
  const [, shadow] = createShadowedContext()
  await collectUntil(() => liveHandles('zsocket') === 0)
  return `${liveHandles('zctx')} ${zsocket.typeStr(zsocket.new(shadow, PULL))}`
}

/** The scenarios by name. */
export const scenarios: Record<string, (round: number) => unknown> = {
  'contexts with sockets': () => repeat(100, () => void zsocket.new(zctx.new(), PUSH)),
  'contexts without sockets': () => repeat(100, () => void zctx.new()),
  'many contexts in one turn': () => repeat(1000, () => void zsocket.new(zctx.new(), PUSH)),
  'connected sockets': () => repeat(50, () => void pair()),
  'sockets alone': socketsOutliveVariables,
  'contexts alone': contextOutlivesSockets,
  'bound ports': portIsFree,
  'messages that linger': () => repeat(20, () => queueMessage(500, ABSENT_ENDPOINT)),
  'messages that can be delivered': awaitDelivery,
  shadows: () => repeat(50, () => void createShadowedContext()),
  'shadows alone': shadowOutlivesVariables,
  'sockets in the global context': () => repeat(100, () => void zsocket.new(zctx.global(), PUSH)),
  zsocks: () => repeat(100, () => void zsock.newPush(`>${ABSENT_ENDPOINT}`)),
}
