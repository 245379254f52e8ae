// Installs the last commit from a git URL, with the compilers of this machine but without its libczmq.

import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { cacheFolder } from '../../prebuild/folders.mjs'
import { SetupError, splitPathList } from '../../setup/machine.mjs'
import { createIsolatedRunner, findNpmScript } from './isolation.mjs'
import { testFirstProgram } from './programs.mjs'

const PRINT_LOADED_PATHS = "const { path, addon } = require('czmq').library; [path, addon?.path].join('\\n')"

/**
 * @param {import('../../setup/machine.mjs').Machine} machine
 * @returns {string} a line for the report
 */
export function testGitInstallation(machine) {
  // Keep using the real cache folder, so that the libraries compiled for the native package are not compiled
  // again
  const env = { XDG_CACHE_HOME: dirname(dirname(cacheFolder(machine, 'libraries'))) }
  const withTools = createIsolatedRunner(machine, [process.execPath], splitPathList(machine.env.PATH), env)
  const withoutTools = createIsolatedRunner(machine, [process.execPath])
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'czmq-from-git-'))
  const folder = temporary.path
  writeFileSync(join(folder, 'package.json'), '{}')
  const options = ['--no-audit', '--no-fund', '--loglevel=error', '--allow-git=root']
  withTools(folder, [findNpmScript(machine), 'install', ...options, `git+${pathToFileURL(machine.project)}`])
  testFirstProgram(withoutTools, folder)
  const files = withoutTools(folder, ['-p', PRINT_LOADED_PATHS]).split('\n', 2)
  if (!files.every((file) => file.includes('/node_modules/czmq/native/prebuilds/')))
    throw new SetupError(
      `the installation from git loaded an unexpected library or addon: ${files.join(', ')}`,
    )
  return 'installed from a git URL without libczmq: fine'
}
