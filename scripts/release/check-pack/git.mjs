// Installs the last commit from a git URL, with the compilers of this machine but without its libczmq.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { cacheFolder } from '../../prebuild/folders.mjs'
import { pathList, SetupError } from '../../setup/machine.mjs'
import { hidden, npmProgram } from './isolation.mjs'
import { tryFirstProgram } from './programs.mjs'

const loaded = "const { path, addon } = require('czmq').library; [path, addon?.path].join('\\n')"

/**
 * @param {import('../../setup/machine.mjs').Machine} machine
 * @returns {string} a line for the report
 */
export function tryGitInstallation(machine) {
  // The libraries that were compiled for the native package are in this cache
  const env = { XDG_CACHE_HOME: dirname(dirname(cacheFolder(machine, 'libraries'))) }
  const withTools = hidden(machine, [process.execPath], pathList(machine.env.PATH), env)
  const withoutTools = hidden(machine, [process.execPath])
  const folder = mkdtempSync(join(tmpdir(), 'czmq-from-git-'))
  try {
    writeFileSync(join(folder, 'package.json'), '{}')
    const options = ['--no-audit', '--no-fund', '--loglevel=error', '--prefer-offline']
    withTools(folder, [npmProgram(machine), 'install', ...options, `git+${pathToFileURL(machine.project)}`])
    tryFirstProgram(withoutTools, folder)
    const files = withoutTools(folder, ['-p', loaded]).split('\n', 2)
    if (!files.every((file) => file.includes('/node_modules/czmq/native/prebuilds/')))
      throw new SetupError(`installed from git, the library and the addon are: ${files.join(', ')}`)
    return 'installed from a git URL without libczmq: fine'
  } finally {
    rmSync(folder, { recursive: true })
  }
}
