// Runs `setup`, and runs it again when `install` has replaced code that it has imported. Otherwise tasks would
// find that code unprepared. czmq_engine/repeated_setup.py follows the same rules.

import { hasSetupValue, recordSetupValues } from './assignments.ts'
import { callOnce } from './calling.ts'
import { isInterrupt } from './errors.ts'
import type { EngineFunction } from './functions.ts'
import { describeVariable, listNames } from './namespace.ts'
import { collectImports } from './resolve-hook.ts'

let setup: EngineFunction | undefined
/** It stays set after a failure, so that the next installation tries again. */
let isOutdated = false
const importedFiles = new Set<string>()
const createdNames = new Set<string>()

/** Runs `setup` for the first time. `run` must load it, too. */
export function runSetup(callee: EngineFunction, run: () => unknown): Promise<void> {
  setup = callee
  return observeSetup(run, [])
}

/**
 * Runs an installation, and then `setup` if that is outdated.
 *
 * @param install resolves to the files that it has unloaded
 */
export async function keepPrepared(install: () => Promise<ReadonlySet<string>>): Promise<void> {
  // List them first, because the installation itself assigns the variables that hold old code
  const assigned = [...createdNames].filter((name) => !hasSetupValue(name))
  if (!importedFiles.isDisjointFrom(await install())) isOutdated = true
  const callee = setup
  if (!isOutdated || callee === undefined) return

  try {
    await observeSetup(async () => callOnce(callee, await callee.load(), []), assigned)
    isOutdated = false
  } catch (cause) {
    if (isInterrupt(cause)) throw cause
    throw new Error(
      `setup has imported code that install() has replaced, and failed when it ran again: ${cause}. Fix that and install the files again, or call restart()`,
      { cause },
    )
  }
}

/** @param assigned the variables that keep their values */
async function observeSetup(run: () => unknown, assigned: readonly string[]): Promise<void> {
  const before = new Map(listNames().map((name) => [name, describeVariable(name)]))
  try {
    await collectImports(importedFiles, run)
  } finally {
    for (const name of listNames())
      if (!Object.is(before.get(name)?.value, describeVariable(name)?.value)) createdNames.add(name)

    const kept = new Set<string>()
    for (const name of assigned) {
      const descriptor = before.get(name)
      if (descriptor && Reflect.defineProperty(globalThis, name, descriptor)) kept.add(name)
    }
    recordSetupValues(createdNames.difference(kept))
  }
}
