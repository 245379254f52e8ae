import { limitToTimeout } from './timeout.ts'

const POLL_INTERVAL_MS = 5

export interface UntilOptions {
  /** The time limit in milliseconds, 60,000 by default. It expires before the timeout of the current test. */
  timeout?: number
  /** Names the condition in the error. The default is its source code. */
  description?: string
  /** The pause between two checks in milliseconds, 5 by default. Raise it for an expensive condition. */
  interval?: number
}

/** Polls until `condition` is true, and rejects at the time limit. Use it only if there is no event to await. */
export async function until(
  condition: () => boolean | PromiseLike<boolean>,
  { timeout = 60_000, description = String(condition), interval = POLL_INTERVAL_MS }: UntilOptions = {},
): Promise<void> {
  const limit = limitToTimeout(timeout)
  const deadline = performance.now() + limit
  while (!(await condition())) {
    if (performance.now() > deadline) throw new Error(`Waited ${limit} ms in vain for: ${description}`)
    await new Promise((resolve) => setTimeout(resolve, interval))
  }
}
