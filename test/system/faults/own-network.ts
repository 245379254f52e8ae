// Runs programs in a network that has only loopback, with 127.0.0.1 as its DNS server.

import { execFile, spawnSync } from 'node:child_process'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { describeWith } from '../../helpers/describe-with.ts'
import { temporaryFolder } from '../../helpers/folder.ts'
import { isLinux } from '../../helpers/linux.ts'
import { shellArguments } from '../../helpers/shell-arguments.ts'

const RESOLVER_FILES = ['resolv.conf', 'nsswitch.conf']

/** `describe` for tests that call {@link runInOwnNetwork}. */
export function describeWithOwnNetwork(title: string, body: () => void): void {
  if (!isLinux) return
  const probe = spawnSync('unshare', ['-rnm', 'sh', '-c', 'PATH=$PATH:/usr/sbin:/sbin; ip link set lo up'])
  const isPossible = probe.status === 0 && RESOLVER_FILES.every((name) => existsSync(`/etc/${name}`))
  describeWith('network namespace', isPossible, title, body)
}

/**
 * Resolves to what a program prints, and rejects if it fails.
 *
 * @param resolverOptions - The line `options` of resolv.conf.
 */
export async function runInOwnNetwork(
  code: string,
  resolverOptions = 'timeout:1 attempts:1',
): Promise<{ stdout: string; stderr: string }> {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'nsswitch.conf'), 'hosts: files dns\n')
  writeFileSync(join(folder, 'resolv.conf'), `nameserver 127.0.0.1\nsearch .\noptions ${resolverOptions}\n`)
  const setup = [
    'ip link set lo up',
    ...RESOLVER_FILES.map((name) => `mount --bind '${folder}/${name}' /etc/${name}`),
  ].join(' && ')
  const command = ['-rnm', 'sh', ...shellArguments(setup, code)]
  return promisify(execFile)('unshare', command, { timeout: 100_000, killSignal: 'SIGKILL' })
}
