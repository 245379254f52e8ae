// Helpers for `npm test -- macos`. The tests run on Linux, with the macOS headers and symbol list that zig
// includes.

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { zigLibraryFolder } from '../../../scripts/prebuild/compilers/zig.mjs'
import { targets } from '../../../scripts/prebuild/targets.mjs'
import { thisMachine } from '../../../scripts/setup/machine.mjs'

export const machine = thisMachine()
export const macosTargets = targets.filter(({ name }) => name.startsWith('darwin-'))
export const headers = join(zigLibraryFolder(machine), 'libc/include/any-macos-any')

/** Returns the C names of libSystem's exports. */
export function readSystemSymbols(): Set<string> {
  const list = readFileSync(join(zigLibraryFolder(machine), 'libc/darwin/libSystem.tbd'), 'utf8')
  return new Set(list.match(/(?<=\s_)\w+/g))
}

/** Returns the first capture group of each match in the files of `src`. */
export function findInSources(pattern: RegExp): string[] {
  const folder = join(machine.project, 'src')
  const found = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
    .flatMap((name) => [...readFileSync(join(folder, name), 'utf8').matchAll(pattern)])
  return [...new Set(found.map(([, group = '']) => group))].sort()
}
