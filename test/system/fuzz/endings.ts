import { types } from 'node:util'
import * as czmq from '../../../src/index.ts'

/** Destroys objects, and keeps their calls and their destruction from blocking. */

/** Destroys or closes an object, which settles its pending promises. */
export function endObject(value: unknown): void {
  if (typeof value !== 'object' || value === null || types.isProxy(value)) return
  preventBlocking(value)
  if (value instanceof czmq.Handle) value.destroy()
  else closeObject(value)
}

function closeObject(value: object): void {
  for (const name of ['close', 'terminate', 'destroy']) {
    const end: unknown = Reflect.get(value, name)
    if (typeof end !== 'function') continue
    if (value instanceof czmq.Proxy) closeEnds(value)
    const ended: unknown = Reflect.apply(end, value, [])
    if (types.isPromise(ended)) ended.catch(() => undefined)
    return
  }
}

function closeEnds(proxy: czmq.Proxy<czmq.Socket, czmq.Socket>): void {
  for (const end of [proxy.frontEnd, proxy.backEnd]) {
    preventBlocking(end)
    end.close()
  }
}

/** Sets a socket's timeouts and linger, so that neither its calls nor its closing block. */
export function preventBlocking(value: unknown): void {
  if (typeof value !== 'object' || value === null || types.isProxy(value)) return
  try {
    if (Array.isArray(value)) for (const each of value.slice(0, 5)) preventBlocking(each)
    else if (value instanceof czmq.Socket) value.linger = 0
    else if (value instanceof czmq.Handle && !value.destroyed) TIMEOUT_SETTERS[value.kind]?.(value)
  } catch {
    // The socket's context is terminating
  }
}

const TIMEOUT_SETTERS: Record<string, (value: czmq.Handle) => void> = {
  zctx: (value) => czmq.zctx.setLinger(value as czmq.Zctx, 0),
  zsocket: (value) => setShortTimeouts(czmq.zsocket, value as never),
  zsock: (value) => setShortTimeouts(czmq.zsock, value as never),
  zbeacon: (value) => setShortTimeouts(czmq.zsocket, czmq.zbeacon.socket(value as czmq.Zbeacon) as never),
  zgossip: (value) => setShortTimeouts(czmq.zsocket, czmq.zactor.sock(value as czmq.Zgossip) as never),
  zmonitor: (value) => setShortTimeouts(czmq.zsocket, czmq.zactor.sock(value as czmq.Zmonitor) as never),
}

function setShortTimeouts(namespace: typeof czmq.zsocket | typeof czmq.zsock, socket: never): void {
  namespace.setLinger(socket, 0)
  namespace.setRcvtimeo(socket, 3)
  namespace.setSndtimeo(socket, 3)
}

/** Makes a loop stop soon, because an endless one would block the fuzzer. */
export function endSoon(loop: unknown): void {
  try {
    czmq.zloop.timer(loop as czmq.Zloop, 5, 1, () => -1)
  } catch {
    // The value is not a loop, or was destroyed
  }
}
