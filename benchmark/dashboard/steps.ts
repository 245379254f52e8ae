// Prints the progress of a benchmark, and ends it if a step fails or takes too long.

import { availableParallelism, loadavg } from 'node:os'

/** The interval between progress lines. */
const PROGRESS_INTERVAL_MS = 5000

export interface StepOptions {
  /** The step's timeout in milliseconds. */
  readonly limit?: number
  /** Describes the step's progress. */
  readonly progress?: () => Promise<string>
}

function log(text: string): void {
  console.error(`${(performance.now() / 1000).toFixed(0).padStart(4)} s  ${text}`)
}

/**
 * Resolves to the result of `run`. If `run` rejects or times out, prints the step's name and last progress,
 * and exits.
 */
export async function step<Result>(
  name: string,
  run: () => Promise<Result>,
  { limit = 60_000, progress }: StepOptions = {},
): Promise<Result> {
  let latest = ''
  const fail = (reason: unknown): never => {
    log(`The step "${name}" has failed: ${reason instanceof Error ? reason.message : reason}`)
    if (latest !== '') log(`Its last progress: ${latest}`)
    log(`The load average is ${loadavg()[0]?.toFixed(1)}, with ${availableParallelism()} cores`)
    process.exit(1)
  }
  const report = (text: string): void => {
    latest = text
    log(`  ${text}`)
  }
  log(name)
  const deadline = setTimeout(() => fail(`it took more than ${limit / 1000} s`), limit)
  const reports = setInterval(() => void progress?.().catch(String).then(report), PROGRESS_INTERVAL_MS)
  const result = await run().catch(fail)
  clearTimeout(deadline)
  clearInterval(reports)
  return result
}
