import type { RegisteredFunction } from '../tasks/known.ts'
import type { EngineQueue } from './engine-queue.ts'
import { createOutdatedHostError } from './task-error.ts'

const LANGUAGE_NAMES = { node: 'JavaScript', python: 'Python' } as const

/** Returns whether an engine runs the function's language. */
export function supportsLanguage(uses: RegisteredFunction | null, { language }: EngineQueue): boolean {
  return uses?.language === undefined || uses.language === language
}

/** Returns whether an engine is alive, runs the function's language, and supports its binding. */
export function canRun(uses: RegisteredFunction | null, engineQueue: EngineQueue): boolean {
  return (
    !engineQueue.isGone &&
    supportsLanguage(uses, engineQueue) &&
    (uses?.binding === undefined || engineQueue.protocol >= uses.binding.protocol)
  )
}

/**
 * Creates the error that explains why no engine can run a function.
 *
 * @param engineQueues the engines in the pool, including those that have exited
 */
export function createNoEngineError(
  uses: RegisteredFunction | null,
  engineQueues: Iterable<EngineQueue>,
): Error {
  const all = [...engineQueues]
  const older = all.find((each) => !each.isGone && supportsLanguage(uses, each))
  if (older !== undefined && uses?.binding !== undefined)
    return createOutdatedHostError(older.name, uses.binding.feature)
  if (all.every(({ isGone }) => isGone) || uses?.language === undefined) {
    const cause = all.map(({ loss }) => loss).find((loss) => loss !== null)
    const text = 'There are no engines: they were closed or removed, or have died and could not be replaced'
    return cause === undefined ? new Error(text) : new Error(`${text}. ${cause.message}`, { cause })
  }
  const advice =
    uses.language === 'node'
      ? "For Python engines, use python('…') or module()"
      : "Start engines with { language: 'python' }"
  return new TypeError(
    `${uses.name} is in ${LANGUAGE_NAMES[uses.language]}, which none of these engines runs. ${advice}`,
  )
}
