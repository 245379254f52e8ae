// Provides the Wine of Debian 13, in the user's cache. In that of Debian 12, V8 cannot reserve its memory.
//
// Nothing is installed. Wine needs a newer glibc, so that is unpacked too, and its path is written into Wine's
// two executables.

import { existsSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { cacheFolder, writeFolderAtomically } from '../../prebuild/folders.mjs'
import { requirePrograms } from '../../prebuild/programs.mjs'
import { run, SetupError, shortenOutput } from '../../setup/machine.mjs'

/** @typedef {import('../../setup/machine.mjs').Machine} Machine */

const SUITE = 'trixie'
const PACKAGES = ['libwine', 'wine64', 'libc6', 'libunwind8', 'libz-mingw-w64']
const PROGRAMS = 'usr/lib/wine'
const LIBRARIES = 'usr/lib/x86_64-linux-gnu'
/** Wine loads a DLL from its own folder only if the DLL has this mark after its DOS header. */
const BUILTIN_MARK = { offset: 64, text: 'Wine builtin DLL'.padEnd(32, '\0') }

/**
 * @param {Machine} machine
 * @returns {{ loader: string, server: string }} the paths of the executables
 */
export function provideWine(machine) {
  const folder = join(cacheFolder(machine, 'wine'), SUITE)
  if (!existsSync(folder)) {
    requirePrograms(machine, { patchelf: 'patchelf' })
    machine.say('Fetching Wine')
    writeFolderAtomically(folder, (fresh) => {
      for (const name of PACKAGES) runOrThrow(machine, '.ci/debian-package', [SUITE, name, fresh])
      relocate(machine, fresh, folder)
      addZlib(fresh)
    })
  }
  return { loader: join(folder, PROGRAMS, 'wine64'), server: join(folder, PROGRAMS, 'wineserver') }
}

/**
 * @param {Machine} machine
 * @param {string} fresh the unpacked files
 * @param {string} folder where they will be
 */
function relocate(machine, fresh, folder) {
  const libraries = join(folder, LIBRARIES)
  // Unlike RUNPATH, RPATH also applies to the libraries that Wine loads later
  const paths = [
    '--set-interpreter',
    join(libraries, 'ld-linux-x86-64.so.2'),
    '--force-rpath',
    '--set-rpath',
    libraries,
  ]
  for (const name of ['wine64', 'wineserver64'])
    runOrThrow(machine, 'patchelf', [...paths, join(fresh, PROGRAMS, name)])

  // Debian's script starts the server in /usr
  rmSync(join(fresh, PROGRAMS, 'wineserver'))
  symlinkSync('wineserver64', join(fresh, PROGRAMS, 'wineserver'))
  // The server looks for its code pages in share/wine/wine
  symlinkSync('.', join(fresh, 'usr/share/wine/wine'))
}

/**
 * Adds zlib to Wine's own DLLs, which the package does only when it is installed.
 *
 * @param {string} fresh
 */
function addZlib(fresh) {
  const dll = readFileSync(join(fresh, 'usr/x86_64-w64-mingw32/lib/zlib1.dll'))
  dll.write(BUILTIN_MARK.text, BUILTIN_MARK.offset)
  writeFileSync(join(fresh, LIBRARIES, 'wine/x86_64-windows/zlib1.dll'), dll)
}

/**
 * @param {Machine} machine
 * @param {string} program
 * @param {string[]} args
 */
function runOrThrow(machine, program, args) {
  const outcome = run(machine, program, args)
  if (!outcome.ok) throw new SetupError(`${program} failed:\n${shortenOutput(outcome.problem)}`)
}
