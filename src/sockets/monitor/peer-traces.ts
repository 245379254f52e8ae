import { onDestroy, socketOf } from '../../handles/handle.ts'
import type { Zsocket } from '../../handles/socket-kinds.ts'
import { pinned } from '../context/shared.ts'
import type { Core } from '../io/core.ts'
import { channels } from '../io/diagnostics.ts'
import type { Event } from './events.ts'
import { stopMonitor } from './index.ts'
import { nextEvent, whenReadable } from './reading.ts'

/**
 * Tells the channels of connections that are made and lost. libzmq has one monitor for each socket: it is begun here when
 * somebody listens to these channels as the socket is bound or connected, and nobody observes the socket; an observer takes
 * its place, and then tells them itself.
 */

const TOLD = { accept: 'accept', connect: 'connected', disconnect: 'disconnected' } as const
const watched = new WeakSet<Core>()

/** Whether somebody wants to know of connections. */
export function hasPeerSubscribers(): boolean {
  return Object.values(TOLD).some((each) => channels[each].hasSubscribers)
}

/** Tells the channels of an event of a socket, if it is one for them. */
export function tellPeer(core: Core, event: Event): void {
  if (event.type !== 'accept' && event.type !== 'connect' && event.type !== 'disconnect') return
  const name = TOLD[event.type]
  if (channels[name].hasSubscribers) core.publish(name, { address: event.address })
}

/** Begins to tell of a socket's connections. What cannot be watched is not told: the socket works nevertheless. */
export function watchPeers(core: Core, pair: Zsocket): void {
  try {
    watch(core, pair)
    watched.add(core)
  } catch {
    // No descriptor is free
    pair.destroy()
  }
}

/** Whether the channels are being told of a socket's connections. */
export function isWatched(core: Core): boolean {
  return watched.has(core)
}

function watch(core: Core, pair: Zsocket): void {
  onDestroy(pair, pinned())
  const pointer = socketOf(pair, 'pair')
  const read = (): void => {
    while (!pair.destroyed) {
      const event = nextEvent(pointer)
      if (!event) return
      tellPeer(core, event)
      // An observer has taken its place
      if (event.type === 'end') end()
    }
  }
  const stop = whenReadable(pointer, read)
  const forget = onDestroy(core.handle, () => {
    stopMonitor(core.handle, pair)
    end()
  })
  const end = (): void => {
    watched.delete(core)
    forget()
    stop()
    pair.destroy()
  }
}
