// What must be true in a cell after its event.

import type { Cell } from './cell.ts'
import { type EventName, isExit } from './scope.ts'
import type { Side } from './side.ts'

/** Events that can end the first connection while it has messages. */
const BREAKING_EVENTS = /^(end|reset|serverCloses)$|Restarts|Swapped|Rejoins/

const rejectedAddresses = new Set<string>()

/** Records the warnings of rejected clients. */
export function watchWarnings(): void {
  process.on('warning', ({ code, message }: Error & { code?: string }) => {
    if (code === 'CZMQ_REJECTED') rejectedAddresses.add(message.slice(0, message.indexOf(': ')))
  })
}

export async function checkOutcome(cell: Cell): Promise<void> {
  // This is first, because a later message could make up for a missed wake-up
  if (areQueuedDue(cell)) await checkQueued(cell)
  if (!isExit(cell.plan.event) && !cell.server.isClosed)
    for (const side of cell.sides)
      if (side.plan.name !== 'server' && !side.hasQuit) await checkClient(cell, side)
}

function areQueuedDue(cell: Cell): boolean {
  const { first, event, setup } = cell.plan
  const isDown = setup.flow === 'down'
  if (cell.mayFail.has(first) || cell.origin?.hasQuit || event === 'heartbeatExpires') return false
  // The old connection may wait for the routing id, which the new one holds
  if (setup.flow === 'echo' && event === 'clientRejoins') return false
  const withoutReceiver: EventName[] = isDown ? ['clientCloses', 'clientIsSwapped'] : ['serverCloses']
  return !withoutReceiver.includes(event)
}

async function checkQueued(cell: Cell): Promise<void> {
  const { firstRelay, origin, plan, queued, sides } = cell
  const mayBeLost = () =>
    firstRelay.hasLostInput ||
    (BREAKING_EVENTS.test(plan.event) && (origin?.plan.binds || firstRelay.firstHadMessages))
  const hasArrived = (id: string) => sides.some(({ received }) => received.includes(id))
  await cell.expect(() => mayBeLost() || queued.every(hasArrived), 'a queued message is lost')
}

/** An allowed client must exchange new messages, and any other client must learn that it is rejected. */
async function checkClient(cell: Cell, client: Side): Promise<void> {
  const { setup, event } = cell.plan
  const [mayPass, mayFail] = [cell.mayPass.has(client.plan.name), cell.mayFail.has(client.plan.name)]
  // A closed client owes a warning only for the messages that it loses, and not after a finite linger
  if (client.isClosed && (mayPass || client.sent.length === 0 || client.plan.linger !== undefined)) return
  const sender = setup.flow === 'down' ? cell.server : client
  const receiver = setup.flow === 'up' ? cell.server : client
  const oldCount = sender.sent.length
  // NULL has no warning. That of the namespaces goes to stderr if the process stalls for a second
  const isRejected = () =>
    setup.mechanism === 'NULL' || setup.api === 'namespaces'
      ? cell.relayOf(client).sawRejection
      : rejectedAddresses.has(String(client.addresses[0]))
  const hasRecovered = () => {
    if (receiver.received.some((id) => sender.sent.includes(id, oldCount)) || (mayFail && isRejected()))
      return true
    sender.send()
    return false
  }
  await cell.expect(
    hasRecovered,
    mayPass ? 'an allowed client does not recover' : 'a rejected client is not warned',
  )
  const hasAddressOfOther = client.plan.binds && event === 'clientIsSwapped'
  cell.check(mayFail || hasAddressOfOther || !isRejected(), 'an allowed client is rejected')
}
