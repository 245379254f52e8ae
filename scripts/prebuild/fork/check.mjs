// Checks that each patch compiles on its predecessors, so that the series can be bisected. It generates no code.

import { mkdirSync, mkdtempDisposableSync } from 'node:fs'
import { join } from 'node:path'
import { run, SetupError, shortenOutput } from '../../setup/machine.mjs'
import { listLibraryUnits, writeGeneratedFiles } from '../compile.mjs'
import { toolOf } from '../job.mjs'
import { chooseOwnTarget } from '../local-target.mjs'
import { applyPatch, listChangedFiles, readPatches } from '../patches.mjs'
import { readSources, unpackArchives } from '../sources.mjs'

/** @typedef {import('../job.mjs').Job} Job */
/** @typedef {import('../patches.mjs').Patch} Patch */

/**
 * @param {import('../../setup/machine.mjs').Machine} machine
 * @param {string[]} names parts of the paths of the patches to check; by default, all
 */
export function checkPatches(machine, names) {
  const patches = readPatches(machine)
  const unknown = names.find((name) => !patches.some(({ path }) => path.includes(name)))
  if (unknown) throw new SetupError(`no patch has "${unknown}" in its path`)

  mkdirSync(join(machine.project, 'build/prebuild'), { recursive: true })
  using temporary = mkdtempDisposableSync(join(machine.project, 'build/prebuild/check-'))
  const folder = temporary.path
  const job = { machine, target: chooseOwnTarget(machine), folder, date: readSources(machine).date }
  unpackArchives(machine, folder)

  for (const patch of patches) {
    applyPatch(machine, patch, join(folder, patch.source))
    if (names.length === 0 || names.some((name) => patch.path.includes(name))) checkSyntax(job, patch)
  }
}

/**
 * @param {Job} job
 * @param {Patch} patch
 */
function checkSyntax(job, patch) {
  writeGeneratedFiles(job)
  const changed = listChangedFiles(patch.text).map((file) => `${patch.source}/${file}`)
  const units = listLibraryUnits(job).filter(({ source }) =>
    patch.source === 'libzmq' ? source === 'libzmq/all.cpp' : changed.includes(source),
  )
  for (const { tool, flags, source } of units) {
    const args = [...flags, '-fsyntax-only', source]
    const outcome = run({ ...job.machine, project: job.folder }, toolOf(job, tool), args)
    if (!outcome.ok)
      throw new SetupError(`${patch.path} does not compile:\n${shortenOutput(outcome.problem)}`)
  }
  job.machine.say(`${patch.path} compiles`)
}
