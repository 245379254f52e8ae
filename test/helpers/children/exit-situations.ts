/**
 * Situations for exit tests. Each one creates objects, and either returns them to keep them reachable, or
 * blocks.
 */

import { writeSync } from 'node:fs'
import { isMainThread, parentPort } from 'node:worker_threads'
import { absentPeer } from '../absent.ts'
import { threadIds } from '../system.ts'

type Library = typeof import('../../../src/index.ts')
type Zctx = ReturnType<Library['zctx']['new']>
type Zsocket = ReturnType<Library['zsocket']['new']>
type Situation = (library: Library) => unknown

const PUSH = 8
const PULL = 7
/** An address at which nothing listens. */
const ABSENT_ENDPOINT = absentPeer()

/** The address of a peer that receives lingering messages. */
const PEER_ENDPOINT = process.env.PEER ?? ABSENT_ENDPOINT

function withPendingMessage(endpoint: string, linger: number): Situation {
  return ({ zctx, zsocket, zstr }) => {
    const context = zctx.new()
    zctx.setLinger(context, linger)
    const socket = zsocket.new(context, PUSH)
    zsocket.connect(socket, endpoint)
    zstr.send(socket, 'last words')
    return socket
  }
}

type Wait = (library: Library, socket: Zsocket, milliseconds: number) => unknown

/**
 * Returns a situation that prints `ready` and blocks, and prints `returned` if it is interrupted. A first
 * call binds the C functions that the wait needs, so that a Worker is terminated only during the wait itself.
 */
function withBlockedCall(type: number, wait: Wait): Situation {
  return (library) => {
    const socket = library.zsocket.new(library.zctx.new(), type)
    attempt(library, socket, wait, 0)
    announce()
    attempt(library, socket, wait, -1)
    writeSync(1, 'returned\n')
  }
}

function attempt(library: Library, socket: Zsocket, wait: Wait, milliseconds: number): void {
  library.zsocket.setRcvtimeo(socket, milliseconds)
  library.zsocket.setSndtimeo(socket, milliseconds)
  try {
    wait(library, socket, milliseconds)
  } catch (error) {
    const { code } = error as { code?: string }
    if (code !== 'EINTR' && code !== 'EAGAIN') throw error
  }
}

function oneFrame(zmsg: Library['zmsg']): ReturnType<Library['zmsg']['new']> {
  const message = zmsg.new()
  zmsg.addstr(message, 'to nobody')
  return message
}

/** Returns a situation with an authenticated client, its server and their context. */
function withAuthenticatedClient(linger: number): Situation {
  return ({ zauth, zctx, zsocket, zstr }) => {
    const context = zctx.new()
    const auth = zauth.new(context)
    const sockets = [zsocket.new(context, PULL), zsocket.new(context, PUSH)] as const
    zsocket.setZapDomain(sockets[0], 'global')
    const port = zsocket.bind(sockets[0], 'tcp://127.0.0.1:0')
    zsocket.connect(sockets[1], `tcp://127.0.0.1:${port}`)
    zstr.send(sockets[1], 'let in')
    zstr.recv(sockets[0])
    zctx.setLinger(context, linger)
    return [auth, sockets]
  }
}

/**
 * Combines all other situations. The linger for the absent peer is short, because exit warns when it has waited
 * 500 ms for the contexts of a worker.
 */
const everything: Situation = (library) =>
  Object.entries({
    ...situations,
    'a message for an absent peer': withPendingMessage(ABSENT_ENDPOINT, 50),
  }).map(([name, leave]) => name !== 'everything' && !name.startsWith('blocked') && leave(library))

/**
 * The situations by name. Those starting with `blocked` print `ready` themselves, because they return only if
 * interrupted.
 */
export const situations: Record<string, Situation> = {
  'a context': ({ zctx }) => zctx.new(),
  'an open socket': ({ zctx, zsocket }) => zsocket.new(zctx.new(), PUSH),
  'bound and connected sockets': ({ zctx, zsocket }) => {
    const context = zctx.new()
    const sockets = [zsocket.new(context, PULL), zsocket.new(context, PUSH)] as const
    const port = zsocket.bind(sockets[0], 'tcp://127.0.0.1:0')
    zsocket.connect(sockets[1], `tcp://127.0.0.1:${port}`)
    return sockets
  },
  'a shadow with a socket': ({ zctx, zsocket }) => {
    const context = zctx.new()
    return [context, zsocket.new(zctx.shadow(context), PUSH)]
  },
  'a socket in the global context': ({ zctx, zsocket }) => zsocket.new(zctx.global(), PUSH),
  'a message to be dropped': withPendingMessage(PEER_ENDPOINT, 0),
  'a message for an absent peer': withPendingMessage(ABSENT_ENDPOINT, 300),
  'a message that lingers': withPendingMessage(PEER_ENDPOINT, 30_000),
  'a message that lingers for ever': withPendingMessage(PEER_ENDPOINT, -1),
  'a raw zsock': ({ C }) => C.zsock_new(PUSH),
  'a raw actor': ({ C }) => C.zactor_new(C.zproxy, null),
  'a zsock': ({ zsock }) => zsock.newPush(`>${ABSENT_ENDPOINT}`),
  'an authentication': ({ zauth, zctx }) => zauth.new(zctx.new()),
  'an authentication that was asked': withAuthenticatedClient(0),
  'an authentication of a context that lingers': withAuthenticatedClient(-1),
  'an authentication of the global context': ({ zauth, zctx }) => zauth.new(zctx.global()),
  'a poller': ({ zctx, zsocket, zpoller }) => zpoller.new(zsocket.new(zctx.new(), PULL)),
  everything,
  'blocked in zstr.recv': withBlockedCall(PULL, ({ zstr }, socket) => zstr.recv(socket)),
  'blocked in zmsg.recv': withBlockedCall(PULL, ({ zmsg }, socket) => zmsg.recv(socket)),
  'blocked in zsocket.poll': withBlockedCall(PULL, ({ zsocket }, socket, time) => zsocket.poll(socket, time)),
  'blocked in zsocket.wait': withBlockedCall(PULL, ({ zsocket }, socket) => zsocket.wait(socket)),
  'blocked in zpoller.wait': withBlockedCall(PULL, ({ zpoller }, socket, time) =>
    zpoller.wait(zpoller.new(socket), time),
  ),
  'blocked in zmq.poll': withBlockedCall(PULL, ({ zmq }, socket, time) =>
    zmq.poll([zmq.pollitem({ socket, events: zmq.POLLIN })], time),
  ),
  'blocked in zstr.send': withBlockedCall(PUSH, ({ zstr }, socket) => zstr.send(socket, 'to nobody')),
  'blocked in zmsg.send': withBlockedCall(PUSH, ({ zmsg }, socket) => zmsg.send(oneFrame(zmsg), socket)),
  'blocked in zsocket.sendmem': withBlockedCall(PUSH, ({ zsocket }, socket) =>
    zsocket.sendmem(socket, Buffer.from('to nobody')),
  ),
  'blocked in zctx.destroy': (library) => {
    library.zctx.destroy((withPendingMessage(ABSENT_ENDPOINT, 0)(library) as Zsocket).owner as Zctx)
    const socket = withPendingMessage(ABSENT_ENDPOINT, -1)(library) as Zsocket
    // If the process exited before this call blocks, exit would wait for the message
    announce(threadIds())
    library.zctx.destroy(socket.owner as Zctx)
    writeSync(1, 'returned\n')
  },
}

/**
 * Reports that the program is ready to be ended.
 *
 * @param before - Delays the report until the process has a thread that is not in this list; listed threads
 *   may be about to exit. In a worker, the main thread does this check.
 */
export function announce(before: string[] = []): void {
  if (isMainThread) writeSync(1, 'ready\n')
  else parentPort?.postMessage(before)
}
