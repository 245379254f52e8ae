import { SUB, SUBSCRIBE, UNSUBSCRIBE } from '../../raw/generated/constants.ts'
import type { Socket } from '../base/socket.ts'
import { internals } from '../base/socket.ts'
import type { ReceivedMessage } from '../io/inbox.ts'

/**
 * What subscribers are subscribed to. libzmq leaves out what comes after the end of a subscription, but not what was taken
 * from it before, and does not tell which other subscriptions there are.
 */

/** How often each prefix was subscribed to. */
type Counts = Map<string, number>

const subscriptions = new WeakMap<Socket, Counts>()

/**
 * An option of a socket was set to each of these: when that has ended subscriptions, the program gets only what still
 * matches of what has come.
 */
export function subscriptionsChanged(
  socket: Socket,
  option: number | null,
  prefixes: readonly (Uint8Array | string)[],
): void {
  if (socket.type !== SUB || (option !== SUBSCRIBE && option !== UNSUBSCRIBE)) return
  const counts = subscriptions.get(socket) ?? new Map<string, number>()
  subscriptions.set(socket, counts)
  for (const each of prefixes) {
    const key = Buffer.from(each).toString('latin1')
    const count = (counts.get(key) ?? 0) + (option === SUBSCRIBE ? 1 : -1)
    if (count > 0) counts.set(key, count)
    else counts.delete(key)
  }
  const { core, receiver } = internals(socket)
  // With its handle others may have subscribed
  if (option === UNSUBSCRIBE && !core.isHandleShared) receiver.keep(wantedBy(socket, counts))
}

function wantedBy(
  socket: Socket & { invertMatching?: boolean },
  counts: Counts,
): (message: ReceivedMessage) => boolean {
  let sizes: number[] | undefined
  return ([frame]) => {
    sizes ??= [...new Set([...counts.keys()].map((each) => each.length))]
    const matches = sizes.some((size) => counts.has(frame?.toString('latin1', 0, size) ?? ''))
    return matches !== (socket.invertMatching === true)
  }
}
