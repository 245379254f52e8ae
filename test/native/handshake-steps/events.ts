import type { Cell } from './cell.ts'
import type { ClientName, EventName } from './scope.ts'

const OTHER_CLIENT = { ada: 'eve', eve: 'ada' } as const

/** The events that happen in each cell. The others concern a whole process, and are in `batch.ts`. */
export const CELL_EVENTS: Partial<Record<EventName, (cell: Cell) => unknown>> = {
  end: (cell) => cell.firstRelay.cut('destroy'),
  reset: (cell) => cell.firstRelay.cut('resetAndDestroy'),
  clientCloses: (cell) => cell.firstClient.close(),
  clientRestarts: (cell) => replaceClient(cell, cell.plan.first),
  clientIsSwapped: (cell) => replaceClient(cell, OTHER_CLIENT[cell.plan.first]),
  clientRejoins: (cell) => cell.firstClient.rejoin(),
  serverCloses: (cell) => cell.server.close(),
  serverRestarts(cell) {
    cell.server.quit()
    return cell.startServer()
  },
  serverRejoins: (cell) => cell.server.rejoin(),
  otherJoins: (cell) => cell.addClient(OTHER_CLIENT[cell.plan.first]),
  keyIsToggled: (cell) => cell.toggleKey(),
  eventsAreUsed(cell) {
    for (const { socket } of cell.sides) socket.useEvents()
  },
  heartbeatExpires: (cell) =>
    cell.expect(() => cell.firstRelay.firstHasEnded, 'a silent connection stays open'),
}

function replaceClient(cell: Cell, name: ClientName): Promise<void> {
  cell.firstClient.quit()
  return cell.firstClient.plan.binds ? cell.startClient(name, cell.firstRelay) : cell.addClient(name)
}
