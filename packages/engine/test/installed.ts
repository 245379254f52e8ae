// Finds programs that `.ci/install` installs beside the system's own versions.

import { spawnSync } from 'node:child_process'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { describeWith } from '../../../test/helpers/describe-with.ts'
import { describeIf } from '../../../test/helpers/skip.ts'

const CACHE = join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'czmq')

export interface InstalledProgram {
  readonly command: string
  /** `describe` for tests that need the program. With CI=true, they fail if its variable names a missing one. */
  describe(title: string, body: (this: Mocha.Suite) => void): void
}

/**
 * Returns the program that an environment variable names.
 *
 * @param path its place in the cache of `.ci/install`, which is the default
 */
export function findInstalled(name: string, variable: string, path: string): InstalledProgram {
  const named = process.env[variable]
  const command = named ?? join(CACHE, path)
  const need = `${name} (.ci/install installs it, or set ${variable})`
  return {
    command,
    describe(title, body) {
      const isThere = spawnSync(command, ['--version']).status === 0
      if (named === undefined) describeIf(need, isThere)(title, body)
      else describeWith(need, isThere, title, body)
    },
  }
}
