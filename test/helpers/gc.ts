import { setImmediate } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { until } from './until.ts'

type Collect = (options?: { type: 'minor' }) => void

let gc: Collect | undefined = globalThis.gc as Collect | undefined

/** Runs the garbage collector once, even if Node was started without `--expose-gc`. */
export function collectGarbage(): void {
  getCollector()()
}

/** Runs only a minor collection, as a program's short-lived garbage does. */
export function collectYoungGarbage(): void {
  getCollector()({ type: 'minor' })
}

function getCollector(): Collect {
  if (gc === undefined) {
    setFlagsFromString('--expose-gc')
    gc = runInNewContext('gc') as Collect
  }
  return gc
}

/** Runs the garbage collector and the finalizers until `condition` is true. Rejects at the limit of {@link until}. */
export function collectUntil(condition: () => boolean): Promise<void> {
  const collectAndCheck = (): boolean => {
    collectGarbage()
    return condition()
  }
  return until(collectAndCheck, { description: String(condition) })
}

/** Runs the garbage collector and the finalizers `rounds` times, to show that an object survives or to measure memory. */
export async function collectRepeatedly(rounds: number): Promise<void> {
  for (let round = 0; round < rounds; round++) {
    collectGarbage()
    await setImmediate()
  }
}
