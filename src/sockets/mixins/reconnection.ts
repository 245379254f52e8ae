// A server that revokes a key just ends the connection. Only the client's next handshake tells that from a normal end.

import { attachments } from '../../raw/records/endpoints.ts'
import { hasLostPeers } from '../../raw/records/lost-peers.ts'
import type { Socket } from '../base/socket.ts'
import { canListen, type Observer } from '../events/observer.ts'
import { countPeers } from '../io/peer-count.ts'
import { type PollingCall, pollUntil } from '../io/polling.ts'

/** The limit for an attempt that gets no answer, or whose failure cannot be observed. */
const MAX_WAIT_MS = 2000
/** The events of an attempt that has failed without a rejection. */
const FAILURES = ['close', 'handshake:error:other'] as const

/** Waits until a CURVE or PLAIN socket without peers has tried to connect again, whatever the outcome. */
export async function awaitReconnection(socket: Socket, call: PollingCall, timeout: number): Promise<void> {
  const { pointer } = call.core
  const endpoints = attachments.get(pointer)?.endpoints.values()
  if (!endpoints?.some(({ action, mechanism }) => action === 'connect' && mechanism !== 'NULL')) return
  if (socket.reconnectInterval < 0 || socket.reconnectInterval >= MAX_WAIT_MS) return

  const events = tryObserving(socket)
  let hasFailed = false
  const noteFailure = (): void => {
    hasFailed = true
  }
  for (const type of FAILURES) events?.on(type, noteFailure)
  try {
    await pollUntil(
      { ...call, timeout: Math.min(timeout, MAX_WAIT_MS) },
      () => hasFailed || countPeers(call.core) > 0 || hasLostPeers(pointer),
    )
  } finally {
    for (const type of FAILURES) events?.off(type, noteFailure)
  }
}

function tryObserving(socket: Socket): Observer | null {
  try {
    return canListen(socket) ? socket.events : null
  } catch {
    // No socket or descriptor is free for a monitor (EMFILE)
    return null
  }
}
