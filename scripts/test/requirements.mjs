// Provides what single suites need, and setup does not install.

import { globSync, mkdtempDisposableSync, symlinkSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { basename, delimiter, join } from 'node:path'
import { requirePrograms } from '../prebuild/programs.mjs'
import { requireBuild } from '../prebuild/require.mjs'
import { run, SetupError, thisMachine } from '../setup/machine.mjs'

/**
 * Programs or libraries that .ci/install has installed.
 *
 * @typedef {object} Installed
 * @property {string} files a glob, relative to czmq's cache folder
 * @property {'PATH' | 'LD_LIBRARY_PATH'} searchPath
 */

/**
 * Makes child processes use these files in place of the system's. The files are linked into an empty folder,
 * because the others of their own folder must not replace anything.
 *
 * @param {Installed} installed
 * @returns {Disposable} removes the links
 */
export function preferInstalled({ files, searchPath }) {
  const cache = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'czmq')
  const found = globSync(files, { cwd: cache })
  if (found.length === 0) throw new SetupError(`there is no ${join(cache, files)}. Run: .ci/install`)

  const links = mkdtempDisposableSync(join(tmpdir(), 'czmq-links-'))
  for (const file of found) symlinkSync(join(cache, file), join(links.path, basename(file)))
  process.env[searchPath] = [links.path, process.env[searchPath]].filter(Boolean).join(delimiter)
  return links
}

/**
 * Throws unless czmq loads this version of libzmq.
 *
 * @param {string} version
 */
export function requireLibzmq(version) {
  const { output, problem } = run(thisMachine(), process.execPath, ['dist/cli.js', 'info'])
  const [, loaded] = /^libzmq +([\d.]+)/m.exec(output) ?? []
  if (loaded === undefined) throw new SetupError(problem)
  if (loaded !== version)
    throw new SetupError(
      `czmq loads libzmq ${loaded} instead of ${version}. Unset CZMQ_LIBRARY, and run: .ci/install`,
    )
}

/** Builds both binaries for macOS, and installs the program that inspects them. */
export function requireMacosBuilds() {
  const machine = thisMachine()
  requirePrograms(machine, { 'llvm-objdump': 'llvm' })
  for (const name of ['darwin-arm64', 'darwin-x64']) requireBuild(machine, name)
}
