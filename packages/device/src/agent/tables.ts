// The tables about an agent and its devices for the dashboard of @czmq/remote. They never include commands or
// output.

import type { Table } from '@czmq/remote'
import type { ManagedDevice } from './managed-device.ts'

/**
 * Builds the dashboard's tables: one with the agent's totals, and one with a row for each device that it
 * drives.
 *
 * @param inventory the number of devices in the shared inventory
 */
export function buildTables(managed: readonly ManagedDevice[], inventory: number): Table[] {
  const agent = {
    'devices in inventory': inventory,
    'devices it drives': managed.length,
    'open sessions': managed.filter(({ device }) => device.mode !== null).length,
    problems: managed.filter(({ about }) => about.problem !== undefined).length,
  }
  const rows = managed.map(({ device: { name, mode }, about: { facts, problem } }) => ({
    device: name,
    session: mode === null ? 'closed' : 'open',
    mode,
    facts,
    problem: problem === '' ? 'Its facts could not be read' : problem,
  }))
  return [
    { title: 'Agents', rows: [agent] },
    { title: 'Devices', rows },
  ]
}
