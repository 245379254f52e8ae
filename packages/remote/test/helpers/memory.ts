import { readdirSync } from 'node:fs'
import { setImmediate } from 'node:timers/promises'
import { getHeapCodeStatistics } from 'node:v8'
import { collectGarbage } from '../../../../test/helpers/gc.ts'

/** What a process holds when nothing is left to collect; without the machine code that V8 makes of functions in the course of time. */
export interface Memory {
  heap: number
  external: number
  descriptors: number
}

/** What is held when collecting finds nothing more: buffers of what was sent go some turns after whoever held them. */
export async function memory(): Promise<Memory> {
  let held = measure()
  for (let same = 0; same < 2; ) {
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
  return { heap: heapUsed - code - bytecode, external, descriptors: readdirSync('/proc/self/fd').length }
}

/** By how much it grows from one value to the next: the median of the slopes between all of them, which outliers do not change. */
export function growth(values: readonly number[]): number {
  const slopes = values.flatMap((one, index) =>
    values.slice(index + 1).map((other, distance) => (other - one) / (distance + 1)),
  )
  return slopes.sort((one, other) => one - other)[slopes.length >> 1] ?? 0
}
