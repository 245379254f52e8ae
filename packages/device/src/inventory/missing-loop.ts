// An inventory's `run` and `poll` start when a loop reads them, so `await inventory.run(…)` alone does nothing.
// The `await` can neither start the work nor reject: an async function that returns the outcomes awaits them, too,
// and its caller may loop later. So the mistake is certain only when the outcomes are collected, or the process exits.

import { emitWarningNow } from '../device/warnings.ts'

interface Call {
  readonly method: 'run' | 'poll'
}

const unstartedCalls = new Set<Call>()
const registry = new FinalizationRegistry(report)

/** Returns the same outcomes, and warns if the program drops them without a loop. */
export function expectLoop<T>(method: Call['method'], outcomes: AsyncIterable<T>): AsyncIterable<T> {
  const call: Call = { method }
  const watched = readAll(call, outcomes)
  if (unstartedCalls.size === 0) process.on('exit', reportAtExit)
  unstartedCalls.add(call)
  registry.register(watched, call, call)
  return watched
}

async function* readAll<T>(call: Call, outcomes: AsyncIterable<T>): AsyncGenerator<T, void> {
  forget(call)
  yield* outcomes
}

function forget(call: Call): void {
  registry.unregister(call)
  unstartedCalls.delete(call)
  if (unstartedCalls.size === 0) process.off('exit', reportAtExit)
}

/** A process that fails may just not have reached its loop. */
function reportAtExit(exitCode: number): void {
  if (exitCode === 0) for (const call of unstartedCalls) report(call)
}

function report(call: Call): void {
  forget(call)
  emitWarningNow({
    code: 'CZMQ_DEVICE_NO_LOOP',
    message: `An inventory's ${call.method}() has run nothing, because no loop has read its outcomes. Write: for await (const { device, value, error } of inventory.${call.method}(…))`,
  })
}
