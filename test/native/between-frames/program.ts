// Runs the cells of one socket: `program.ts FOLDER SIDE ROLE [PATTERN]`. It prints each cell that fails, and
// last the number of cells. The file `progress` in the folder names the running cell, in case of an abort.

import { openSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { Bed, check, type Steps } from './bed.ts'
import { type Cell, cellsOf, controlOf, LINKS, MAX_PEERS, nameCell } from './cells.ts'
import { type Link, reserveAddresses } from './links.ts'
import { runReceiving } from './receiving.ts'
import { rolesOf } from './roles.ts'
import { runSending } from './sending.ts'
import { HEARTBEAT_INTERVAL_MS, RECONNECT_INTERVAL_MS, waitForTimers, waitUntilIdle } from './waiting.ts'

interface Run {
  name: string
  bed: Bed
  steps: Steps
}

/** This many cells run in step, so that they share the waiting. */
const BATCH_SIZE = 40

const [folder = '', side, roleName, pattern = ''] = process.argv.slice(2)
check(side === 'send' || side === 'receive', 'unknown side', side)
const role = rolesOf(side).find(({ name }) => name === roleName)
check(role, 'unknown role', roleName)
const progress = openSync(join(folder, 'progress'), 'w')

let count = 0
for (const link of LINKS) {
  const cells = [...cellsOf({ side, role, link })].filter((cell) => nameCell(cell).match(pattern))
  const controls = new Map(cells.map(controlOf).map((cell) => [nameCell(cell), cell]))
  if (side === 'send') await runCells(link, [...controls.values()])
  await runCells(link, cells)
  count += cells.length
}
console.log(`${count} cells`)

async function runCells(link: Link, cells: Cell[]): Promise<void> {
  for (let start = 0; start < cells.length; start += BATCH_SIZE) {
    const addresses = await reserveAddresses(link.transport, BATCH_SIZE * MAX_PEERS, folder)
    let runs = cells.slice(start, start + BATCH_SIZE).map((cell) => {
      const bed = new Bed(cell, addresses.splice(0, MAX_PEERS))
      return { name: nameCell(cell), bed, steps: side === 'send' ? runSending(bed) : runReceiving(bed) }
    })
    for (runs = runUntilTimers(runs); runs.length > 0; runs = runUntilTimers(runs))
      waitForTimers(link.hasHeartbeats ? HEARTBEAT_INTERVAL_MS : 2 * RECONNECT_INTERVAL_MS)
  }
}

/** Runs each cell until it ends or waits for timers. Returns those that wait. */
function runUntilTimers(runs: Run[]): Run[] {
  const waiting: Run[] = []
  for (let active = runs; active.length > 0; waitUntilIdle()) {
    active = active.filter((run) => {
      const need = advance(run)
      if (need === 'timers') waiting.push(run)
      return need === 'idle'
    })
  }
  return waiting
}

/** Runs one step of a cell, and returns what the next step waits for. */
function advance({ name, bed, steps }: Run): 'idle' | 'timers' | null {
  writeSync(progress, name.padEnd(160), 0)
  try {
    const { done, value } = steps.next()
    if (!done) return value ?? 'idle'
  } catch (error) {
    console.log(`${name} ${error}`)
  }
  bed.closeAll()
  return null
}
