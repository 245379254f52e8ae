import { setImmediate } from 'node:timers/promises'
import { getHeapCodeStatistics } from 'node:v8'
import { collectGarbage } from '../../../../test/helpers/gc.ts'
import { descriptorCount } from '../../../../test/helpers/system.ts'

/**
 * The resources that a process holds after garbage collection, excluding the machine code that V8 compiles
 * over time.
 */
export interface Memory {
  heap: number
  external: number
  descriptors: number
}

/**
 * Collects garbage until memory use is stable, and returns it. Sent buffers are freed a few event loop
 * iterations after their owners.
 */
export async function measureMemory(): Promise<Memory> {
  let held = measure()
  for (let same = 0; same < 2;) {
    await setImmediate()
    const next = measure()
    same = next.external < held.external ? 0 : same + 1
    held = next
  }
  return held
}

function measure(): Memory {
  collectGarbage()
  const { heapUsed, external } = process.memoryUsage()
  const { code_and_metadata_size: code, bytecode_and_metadata_size: bytecode } = getHeapCodeStatistics()
  return { heap: heapUsed - code - bytecode, external, descriptors: descriptorCount() }
}

/**
 * Returns the growth per sample as the median of the slopes between all pairs, which is robust against
 * outliers.
 */
export function estimateGrowth(values: readonly number[]): number {
  const slopes = values.flatMap((one, index) =>
    values.slice(index + 1).map((other, distance) => (other - one) / (distance + 1)),
  )
  return slopes.sort((one, other) => one - other)[slopes.length >> 1] ?? 0
}
