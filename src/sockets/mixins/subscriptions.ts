import { SUB, SUBSCRIBE, UNSUBSCRIBE } from '../../raw/generated/constants.ts'
import type { Socket } from '../base/socket.ts'
import { internals } from '../base/socket.ts'
import type { ReceivedMessage } from '../io/inbox.ts'

/**
 * Tracks the subscriptions of SUB sockets. After an unsubscribe, libzmq filters its own queue, but this
 * package must filter the messages that it has already read ahead. That requires the remaining subscriptions,
 * which libzmq does not report.
 */

/** The number of subscriptions to each prefix. */
type PrefixCounts = Map<string, number>

const subscriptions = new WeakMap<Socket, PrefixCounts>()

/**
 * Records a subscribe or unsubscribe for each of the prefixes; other options are ignored. Messages that
 * were read ahead are filtered again.
 */
export function recordSubscriptionChange(
  socket: Socket & { invertMatching?: boolean },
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
  if (option === (socket.invertMatching ? SUBSCRIBE : UNSUBSCRIBE)) receiver.mayHaveUnwanted = true
  // Do not filter if other code has the handle, because it may have added subscriptions that are unknown here
  if (!core.isHandleShared) receiver.setFilter(createSubscriptionFilter(socket, counts))
}

function createSubscriptionFilter(
  socket: Socket & { invertMatching?: boolean },
  counts: PrefixCounts,
): (message: ReceivedMessage) => boolean {
  let sizes: number[] | undefined
  return ([frame]) => {
    sizes ??= [...new Set([...counts.keys()].map((each) => each.length))]
    const matches = sizes.some((size) => counts.has(frame?.toString('latin1', 0, size) ?? ''))
    return matches !== (socket.invertMatching === true)
  }
}
