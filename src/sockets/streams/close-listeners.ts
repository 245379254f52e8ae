// Notifies streams that their socket is closed, while they have no waiting call that would notice.

import { internals, type Socket } from '../base/socket.ts'
import type { WaitQueue } from '../io/core.ts'

type Listeners = Set<() => void>

/** A listener refers to its socket. So the core holds it only weakly, or the socket could not be garbage-collected. */
const listenersBySocket = new WeakMap<Socket, Listeners>()

/** Returns the functions that are called when the socket is closed. */
export function closeListenersOf(socket: Socket): Listeners {
  return listenersBySocket.getOrInsertComputed(socket, createListeners)
}

function createListeners(socket: Socket): Listeners {
  const listeners: Listeners = new Set()
  internals(socket).core.add(createQueue(new WeakRef(listeners)))
  return listeners
}

function createQueue(listeners: WeakRef<Listeners>): WaitQueue {
  return {
    waiting: false,
    awaitedEvents: 0,
    serve() {},
    end() {
      for (const listener of listeners.deref() ?? []) listener()
    },
  }
}
