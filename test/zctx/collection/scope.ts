import { fail } from 'node:assert/strict'
import {
  C,
  Context,
  cast,
  type Pointer,
  Pull,
  type Zctx,
  zactor,
  zauth,
  zbeacon,
  zctx,
  zgossip,
  zmq,
  zproxy,
  zsock,
  zstr,
  zthread,
} from '../../../src/index.ts'
import { freePort } from '../../helpers/port.ts'

/** Starts to use a context, and returns a function that ends the use. That function must not refer to the handle. */
type User = (context: Zctx) => (() => void) | Promise<() => void>

/** Creates an object, and leaves it to the garbage collector. */
type Drop = () => unknown

function pointerOf(context: Zctx): Pointer<'zctx_t'> {
  return cast<'zctx_t'>(context.pointer)
}

function createFlag(): Int32Array {
  return new Int32Array(new SharedArrayBuffer(4))
}

function raiseLater(flag: Int32Array): () => void {
  return () => {
    Atomics.store(flag, 0, 1)
    Atomics.notify(flag, 0)
  }
}

function openSocketOfC(context: Zctx): () => void {
  const pointer = pointerOf(context)
  const socket = C.zsocket_new(pointer, zmq.PULL) ?? fail()
  return () => C.zsocket_destroy(pointer, socket)
}

function destroyLater(context: Zctx): () => void {
  return () => zctx.destroy(context)
}

function addressOf(context: Zctx): Pointer {
  // The first shadow creates the ZeroMQ context
  zctx.destroy(zctx.shadow(context))
  return zctx.underlying(context) ?? fail()
}

async function announce(): Promise<zbeacon.Zbeacon> {
  const beacon = zbeacon.new(await freePort('udp'))
  zbeacon.publish(beacon, 'here')
  return beacon
}

function bindNode(): zgossip.Zgossip {
  const node = zgossip.new()
  zgossip.bind(node, `inproc://${crypto.randomUUID()}`)
  return node
}

function createProxy(...sides: ('frontend' | 'backend')[]): zproxy.Zproxy {
  const proxy = zproxy.new()
  for (const side of sides) zproxy[side](proxy, zmq.DEALER, `@inproc://${crypto.randomUUID()}`)
  return proxy
}

export const USERS = {
  'a thread': (context) => {
    const flag = createFlag()
    zthread.fork(
      context,
      (flag, _context, pipe) => {
        Atomics.wait(flag, 0, 0)
        // This blocks indefinitely if the other end has been garbage-collected
        zstr.send(pipe, 'done')
      },
      flag,
    )
    return raiseLater(flag)
  },
  'a thread of C whose pipe is closed': (context) => {
    const pointer = pointerOf(context)
    const flag = createFlag()
    const pipe = C.zthread_fork(pointer, (flag) => void Atomics.wait(flag, 0, 0), flag)
    C.zsocket_destroy(pointer, pipe ?? fail())
    return raiseLater(flag)
  },
  'a socket of C': openSocketOfC,
  'a socket of C with an authenticator': (context) => {
    zauth.new(context)
    return openSocketOfC(context)
  },
  'a shadow of C': (context) => {
    const pointer = pointerOf(context)
    const shadow = C.zctx_shadow(pointer)
    return () => C.zctx_destroy([shadow])
  },
  'a shadow that C makes from the address': (context) => {
    zctx.destroy(zctx.shadow(context))
    const shadow = C.zctx_shadow_zmq_ctx(C.zctx_underlying(pointerOf(context)) ?? fail())
    return () => C.zctx_destroy([shadow])
  },
  'a monitor of C': (context) => {
    zctx.destroy(zctx.shadow(context))
    const socket = C.zmq_socket(C.zctx_underlying(pointerOf(context)) ?? fail(), zmq.PULL) ?? fail()
    const monitor = C.zmonitor_new(pointerOf(context), socket, zmq.EVENT_ACCEPTED) ?? fail()
    return () => {
      C.zmonitor_destroy([monitor])
      C.zmq_close(socket)
    }
  },
  'a proxy of C': (context) => {
    const pointer = pointerOf(context)
    const open = (type: number) => C.zsocket_new(pointer, type) ?? fail()
    const proxy = C.zproxy_new(pointer, open(zmq.PULL), open(zmq.PUSH))
    return () => C.zproxy_destroy([proxy])
  },
  'a beacon of C': async (context) => {
    const pointer = pointerOf(context)
    const beacon = C.zbeacon_new(pointer, await freePort('udp')) ?? fail()
    return () => C.zbeacon_destroy([beacon])
  },
  'a result of shadowZmqCtx': (context) => {
    zctx.destroy(zctx.shadow(context))
    return destroyLater(zctx.shadowZmqCtx(C.zctx_underlying(pointerOf(context)) ?? fail()))
  },
} satisfies Record<string, User>

export const WORK = {
  'a context whose address was taken': () => zctx.underlying(new Context().handle),
  'a context whose address was taken from a shadow': () => {
    using shadow = zctx.shadow(zctx.new())
    zctx.underlying(shadow)
  },
  'a bound zgossip': bindNode,
  'a zproxy with both ends': () => createProxy('frontend', 'backend'),
  'a running zactor': () =>
    zactor.new((pipe) => {
      zsock.signal(pipe, 0)
      zstr.recv(pipe)
    }),
  'an announcing zbeacon': announce,
} satisfies Record<string, Drop>

export const DROPS = {
  'idle objects': async () => {
    await new Pull({ context: new Context() }).bind('tcp://127.0.0.1:*')
    zgossip.publish(zgossip.new(), 'key', 'value')
    zgossip.destroy(bindNode())
    createProxy('frontend')
    zproxy.destroy(createProxy('frontend', 'backend'))
    zactor.new((pipe) => zsock.signal(pipe, 0))
    C.zauth_new(pointerOf(zctx.new()))
    C.zctx_underlying(pointerOf(new Context().handle))
    const destroyed = zctx.new()
    addressOf(destroyed)
    zctx.destroy(destroyed)
  },
  'idle beacons': async () => {
    zbeacon.new(await freePort('udp'))
    zbeacon.silence(await announce())
    zbeacon.destroy(await announce())
  },
} satisfies Record<string, Drop>

export type UserName = keyof typeof USERS
export type WorkName = keyof typeof WORK
export type DropName = keyof typeof DROPS
