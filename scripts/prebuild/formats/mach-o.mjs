// Checks that macOS would load a binary, by parsing it, because the build machine cannot run it.

import { readFileSync } from 'node:fs'
import { SetupError } from '../../setup/machine.mjs'
import { readMachO } from './mach-o-reader.mjs'
import { findSignatureProblem } from './mach-o-signature.mjs'

/** The oldest macOS that koffi supports. Node itself needs 13.5. */
const MIN_MACOS_VERSION = '11.0'
const SYSTEM_LIBRARY = '/usr/lib/libSystem.B.dylib'
/**
 * Matches the exports that cannot be hidden: two linker symbols, and C++'s operators new and delete. The
 * operators are weak symbols, which all code in a process shares.
 */
const TOOLCHAIN_SYMBOLS = /^(__dso_handle$|_mh_dylib_header$|_Z(nw|na|dl|da))/
const NODE_SYMBOLS = /^(napi|node_api|uv)_/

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
    findLoadProblem(found, target.arch) ??
    (mustBeSigned ? findSignatureProblem(content, found.signature) : null)
  if (problem !== null) throw new SetupError(`${file} ${problem}`)
  const exported = found.exported.filter((name) => !TOOLCHAIN_SYMBOLS.test(name))
  return { needs: found.needs, requires: { macOS: found.system }, exported }
}

/**
 * @param {import('./mach-o-reader.mjs').MachO} found
 * @param {string} wanted the expected processor
 */
function findLoadProblem({ arch, needs, system, imported }, wanted) {
  if (arch !== wanted) return `is not for ${wanted}`
  if (needs.join() !== SYSTEM_LIBRARY) return `needs ${needs.join(', ')}`
  if (system !== MIN_MACOS_VERSION) return `needs macOS ${system}, not ${MIN_MACOS_VERSION}`
  for (const { name, isInLibrary, isWeak } of imported) {
    // Check undefined symbols here. The linker accepts all of them, because it does not know which ones Node
    // provides
    if (!isInLibrary && !NODE_SYMBOLS.test(name)) return `needs ${name}, which neither macOS nor Node has`
    if (!isInLibrary && !isWeak) return `cannot be loaded by a program without ${name}, such as Deno`
    // The compiler makes a reference weak if the function is newer than the oldest supported macOS
    if (isInLibrary && isWeak) return `calls ${name}, which macOS ${MIN_MACOS_VERSION} may not have`
  }
  return null
}
