// Checks a file for macOS. The build machine cannot run it, so this checks what macOS needs in order to load it.

import { readFileSync } from 'node:fs'
import { SetupError } from '../../setup/machine.mjs'
import { readMachO } from './mach-o-reader.mjs'
import { signatureProblem } from './mach-o-signature.mjs'

/** What koffi needs, and Node 22. */
const oldestSystem = '11.0'
const systemLibrary = '/usr/lib/libSystem.B.dylib'
/** Exports that cannot be hidden: two of the linker, and C++'s weak operators new and delete, of which a process uses one set. */
const ofToolchain = /^(__dso_handle$|_mh_dylib_header$|_Z(nw|na|dl|da))/
const ofNode = /^(napi|node_api|uv)_/

/**
 * @param {import('../../setup/machine.mjs').Machine} _machine
 * @param {import('../targets.mjs').Target} target
 * @param {string} file
 * @returns {import('../targets.mjs').Inspection}
 */
export function inspectMacos(_machine, target, file) {
  const content = readFileSync(file)
  const found = readMachO(content)
  if (found === null) throw new SetupError(`${file} is not a 64-bit library for macOS`)
  // macOS requires a signature on arm64 only
  const mustBeSigned = target.arch === 'arm64' || found.signature !== null
  const problem =
    loadingProblem(found, target.arch) ?? (mustBeSigned ? signatureProblem(content, found.signature) : null)
  if (problem !== null) throw new SetupError(`${file} ${problem}`)
  const exported = found.exported.filter((name) => !ofToolchain.test(name))
  return { needs: found.needs, requires: { macOS: found.system }, exported }
}

/**
 * @param {import('./mach-o-reader.mjs').MachO} found
 * @param {string} wanted processor
 */
function loadingProblem({ arch, needs, system, imported }, wanted) {
  if (arch !== wanted) return `is not for ${wanted}`
  if (needs.join() !== systemLibrary) return `needs ${needs.join(', ')}`
  if (system !== oldestSystem) return `needs macOS ${system}, not ${oldestSystem}`
  for (const { name, isInLibrary, isWeak } of imported) {
    // The linker accepts any missing symbol, because it cannot know those of Node
    if (!isInLibrary && !ofNode.test(name)) return `needs ${name}, which neither macOS nor Node has`
    if (!isInLibrary && !isWeak) return `cannot be loaded by a program without ${name}, such as Deno`
    // The compiler makes a reference weak if the function is newer than the oldest system
    if (isInLibrary && isWeak) return `calls ${name}, which macOS ${oldestSystem} may not have`
  }
  return null
}
