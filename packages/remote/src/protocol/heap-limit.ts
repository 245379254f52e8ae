import { resourceLimits } from 'node:worker_threads'
import { TooLarge } from '../common/errors.ts'
import { countValueBytes, MAX_EXPANSION } from './json-scan.ts'

const MIB = 2 ** 20
/** V8's young generation has at most this size by default, in all supported versions of Node.js. */
const MAX_YOUNG_GENERATION_BYTES = 192 * MIB

/** Throws {@link TooLarge} for large JSON whose values cannot fit into the heap. Parsing it would abort. */
export function checkFitsHeap(json: Buffer): void {
  if (json.length <= MIB) return
  const limit = getHeapLimit()
  if (json.length * MAX_EXPANSION <= limit) return
  // The text does not count: V8 lets a large, short-lived string exceed the limit
  const bytes = countValueBytes(json)
  if (bytes > limit)
    throw new TooLarge(
      `The values need at least ${Math.ceil(bytes / MIB)} MiB, but the receiver's heap has ${Math.floor(limit / MIB)} MiB. Send large data as a Buffer, a typed array or a stream, or raise the receiver's --max-old-space-size`,
    )
}

/**
 * Returns the size of the heap for values that last. V8 reports only its sum with the young generation, which
 * is much of a small heap. So the configured size is used, if it is consistent with that sum.
 */
function getHeapLimit(): number {
  // Importing node:v8 would delay every program's start by a millisecond
  const total = process.getBuiltinModule('node:v8').getHeapStatistics().heap_size_limit
  const flags = [process.env.NODE_OPTIONS, ...process.execArgv].join(' ')
  const flag = [...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1]
  const configured = Number(flag ?? resourceLimits.maxOldGenerationSizeMb) * MIB
  return configured > 0 && total - configured <= MAX_YOUNG_GENERATION_BYTES
    ? Math.min(configured, total)
    : total
}
