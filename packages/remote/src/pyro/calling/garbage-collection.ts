import { setTimeout as sleep } from 'node:timers/promises'

/** V8 advances an incremental collection whenever external memory has grown by about 64 MiB. */
const PRESSURE_BYTES = 80 * 2 ** 20
const STEP_INTERVAL_MS = 2
/** The maximum number of allocations, in case they never trigger a collection in this runtime. */
const MAX_STEPS = 500

const finalizers = new FinalizationRegistry<() => void>((notify) => notify())

/**
 * Prompts V8 to run an incremental garbage collection. Resolves when the collection has ended, or at the
 * deadline. Node has no API to request a collection, so this function allocates large buffers to trigger one.
 * The buffers are never written to, and so take no physical memory.
 */
export async function promptCollection(deadline: number, signal: AbortSignal): Promise<void> {
  let stepsLeft = MAX_STEPS
  finalizers.register({}, () => {
    stepsLeft = 0
  })
  while (stepsLeft-- > 0 && performance.now() < deadline && !signal.aborted && tryAllocate())
    await sleep(STEP_INTERVAL_MS)
  // Wait for the finalizers of the collected proxies. Each `FinalizationRegistry` runs its callbacks in a
  // separate task
  await sleep(STEP_INTERVAL_MS)
}

/** Allocates a buffer and discards it. Returns false if the process has too little address space. */
function tryAllocate(): boolean {
  try {
    return Buffer.allocUnsafeSlow(PRESSURE_BYTES).length > 0
  } catch {
    return false
  }
}
