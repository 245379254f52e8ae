import { setTimeout as sleep } from 'node:timers/promises'

/** V8 advances an incremental collection whenever external memory has grown by about 64 MiB. */
const PRESSURE_BYTES = 80 * 2 ** 20
const STEP_INTERVAL_MS = 2
/** Limits the work in a runtime that does not react to external memory. */
const MAX_STEPS = 500

const finalizers = new FinalizationRegistry<() => void>((notify) => notify())

/**
 * Prompts V8 to run an incremental garbage collection. Resolves when the collection has ended, or at the
 * deadline. Node has no function for that, so this allocates buffers. They are never written, and so take no
 * physical memory.
 */
export async function promptCollection(deadline: number, signal: AbortSignal): Promise<void> {
  let stepsLeft = MAX_STEPS
  finalizers.register({}, () => {
    stepsLeft = 0
  })
  while (stepsLeft-- > 0 && performance.now() < deadline && !signal.aborted && tryAllocate())
    await sleep(STEP_INTERVAL_MS)
  // Each registry runs its callbacks in a separate task
  await sleep(STEP_INTERVAL_MS)
}

/** Returns false if the process has too little address space. */
function tryAllocate(): boolean {
  try {
    return Buffer.allocUnsafeSlow(PRESSURE_BYTES).length > 0
  } catch {
    return false
  }
}
