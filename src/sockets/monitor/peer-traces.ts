import { sourceOf } from '../../endpoints/monitors.ts'
import { onDestroy, socketOf } from '../../handles/handle.ts'
import type { Zsocket } from '../../handles/socket-kinds.ts'
import { pinSocket } from '../context/shared.ts'
import type { Core } from '../io/core.ts'
import { channels } from '../io/diagnostics.ts'
import type { Event } from './events.ts'
import { warnIfRejected } from './index.ts'
import { nextEvent, whenReadable } from './reading.ts'

/**
 * Publishes new and lost connections to the diagnostics channels. This needs the socket's monitor, of which
 * libzmq allows only one. This module uses it if the socket has no observer, and one of these channels has a
 * subscriber when the socket binds or connects. An observer that is created later replaces the monitor, and
 * publishes the traces itself.
 */

const CHANNEL_OF_EVENT = { accept: 'accept', connect: 'connected', disconnect: 'disconnected' } as const
const watchedCores = new WeakSet<Core>()

/** Whether any channel for connections has a subscriber. */
export function hasPeerSubscribers(): boolean {
  return (
    channels.accept.hasSubscribers ||
    channels.connected.hasSubscribers ||
    channels.disconnected.hasSubscribers
  )
}

/** Publishes a socket's event, if it is about a connection. */
export function publishPeerEvent(core: Core, event: Event): void {
  if (event.type !== 'accept' && event.type !== 'connect' && event.type !== 'disconnect') return
  const name = CHANNEL_OF_EVENT[event.type]
  if (channels[name].hasSubscribers) core.publish(name, { address: event.address })
}

/**
 * Starts publishing a socket's connections from the monitor events that arrive on `pair`. If `pair` cannot be
 * watched, the socket works without these traces.
 */
export function watchPeers(core: Core, pair: Zsocket): void {
  try {
    watch(core, pair)
    watchedCores.add(core)
  } catch {
    // No descriptor is free
    pair.destroy()
  }
}

/** Whether this module publishes a socket's connections. */
export function isWatched(core: Core): boolean {
  return watchedCores.has(core)
}

function watch(core: Core, pair: Zsocket): void {
  onDestroy(pair, pinSocket())
  const pointer = socketOf(pair, 'pair')
  const source = sourceOf(core.handle)

  const read = (): void => {
    while (!pair.destroyed) {
      const event = nextEvent(pointer)
      if (!event) return
      publishPeerEvent(core, event)
      warnIfRejected(source, event)
      // An observer has replaced this monitor
      if (event.type === 'end') end()
    }
  }

  const stop = whenReadable(pointer, read)
  const end = (): void => pair.destroy()
  const forget = onDestroy(core.handle, end)
  onDestroy(pair, () => {
    watchedCores.delete(core)
    forget()
    stop()
  })
}
