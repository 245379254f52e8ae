import { constants } from 'node:os'
import { clearTimeout, setTimeout } from 'node:timers'
import type { NativeSocket, Reactor } from './native.ts'

/** The number of peers that are accepted before connected ones have their turn. */
const AT_ONCE = 256
/** Milliseconds to wait after an error, such as a lack of descriptors. The listener stays readable, so watching it would take all CPU time. */
const PAUSE = 50

/** Accepts the connections of a listener. Call it in the event loop iteration that has opened the listener. Returns the function that ends this. */
export function acceptFrom(
  reactor: Reactor,
  listener: NativeSocket,
  accepted: (socket: NativeSocket) => void,
): () => void {
  let unwatch: (() => void) | null = reactor.watch(listener, accept)
  let timer: NodeJS.Timeout | undefined

  function stop(): void {
    clearTimeout(timer)
    unwatch?.()
    unwatch = null
  }

  function pause(time: number): void {
    stop()
    timer = setTimeout(resume, time)
  }

  function resume(): void {
    unwatch = reactor.watch(listener, accept)
    accept()
  }

  function accept(): void {
    for (let count = 0; unwatch && count < AT_ONCE; count++) {
      const socket = reactor.native.accept(listener)
      if (socket === -constants.errno.EAGAIN) return
      if (typeof socket === 'number') pause(PAUSE)
      else accepted(socket)
    }
    if (unwatch) pause(0)
  }

  return stop
}
