import { createHash } from 'node:crypto'
import type { Inventory } from '../inventory/inventory.ts'

/**
 * Chooses the agent for a device by rendezvous hashing: the highest hash of both names wins. All agents make
 * the same choice, and an agent that joins or leaves does not move devices between the others.
 */
export function chooseAgent(device: string, agents: Iterable<string>): string | undefined {
  let best: string | undefined
  let bestWeight = ''
  for (const agent of agents) {
    const weight = createHash('sha256').update(`${agent}\n${device}`).digest('hex')
    if (weight <= bestWeight) continue
    best = agent
    bestWeight = weight
  }
  return best
}

/** Returns a hash of the device names, which identifies agents with the same inventory. */
export function hashInventory(devices: Inventory): string {
  const names = [...devices].map(({ name }) => name).sort()
  return createHash('sha256').update(JSON.stringify(names)).digest('base64url').slice(0, 22)
}
