import { deepEqual } from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { isLinux, itOnLinux } from '../../../../test/helpers/linux.ts'
import { PROGRAM } from '../bed/command.ts'
import { hasProgram } from '../bed/programs.ts'

/** The arguments of `unshare` for an id that has no account. */
const AS_UNKNOWN_USER = ['--map-user=54321', '--map-group=54321']
const canRun =
  isLinux && hasProgram('script') && spawnSync('unshare', [...AS_UNKNOWN_USER, 'true']).status === 0

describeWith('script or user namespaces', canRun, 'local:// for a user without an account or SHELL', () => {
  for (const command of ['run', 'exec'])
    itOnLinux(`starts /bin/sh for ${command}`, () => {
      const args = [...AS_UNKNOWN_USER, process.execPath, PROGRAM, command, 'echo a', '--host', 'local://']
      const { stdout, stderr } = spawnSync('unshare', args, {
        env: { PATH: process.env.PATH },
        encoding: 'utf8',
      })
      deepEqual([stdout, stderr], ['a\n', ''])
    })
})
