// Runs an unprivileged sshd for an account that exists only in new user and mount namespaces, so that no test
// logs in to an account of the machine. The account's user id is mapped to the caller's, which lets tests share
// files and process ids with it. It has no capabilities, and the root file system and the caller's home are
// read-only for it, except for the temporary folder.

import { type ChildProcessByStdio, spawn, spawnSync } from 'node:child_process'
import { existsSync, writeFileSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { dirname } from 'node:path'
import type { Readable } from 'node:stream'
import { isLinux } from './linux.ts'

/** The only account of the server. */
export const SSHD_USER = 'tester'
const ID = 2000
const PROGRAM = '/usr/sbin/sshd'
const AS_ACCOUNT = ['unshare', `--map-user=${ID}`, `--map-group=${ID}`]
const SETUP = `set -e; config=$0 temporary=$1 home=$2
for each in passwd group; do mount --bind "$config.$each" /etc/$each; done
mount --rbind "$temporary" "$temporary"
if [ -d "$home" ]; then mount --rbind "$home" "$home"; mount -o remount,bind,ro "$home"; fi
mount -o remount,bind,ro /
exec ${AS_ACCOUNT.join(' ')} ${PROGRAM} -D -e -f "$config"`

/** Returns whether sshd is installed, and this user may create the namespaces. */
export function canSpawnSshd(): boolean {
  return isLinux && existsSync(PROGRAM) && spawnSync('unshare', ['-rm', ...AS_ACCOUNT, 'true']).status === 0
}

/** Starts sshd, which logs to stderr. The account's home is the folder of `config`. */
export function spawnSshd(config: string): ChildProcessByStdio<null, null, Readable> {
  writeFileSync(`${config}.passwd`, `${SSHD_USER}:*:${ID}:${ID}::${dirname(config)}:/bin/bash\n`)
  writeFileSync(`${config}.group`, `${SSHD_USER}:*:${ID}:\n`)
  return spawn('unshare', ['-rm', 'sh', '-c', SETUP, config, tmpdir(), homedir()], {
    stdio: ['ignore', 'ignore', 'pipe'],
  })
}
