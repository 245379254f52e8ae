import { type ChildProcess, execFileSync, spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePort } from '../../../../test/helpers/port.ts'
import { canSpawnSshd, SSHD_USER, spawnSshd } from '../../../../test/helpers/sshd-account.ts'
import type { Place } from '../../src/index.ts'
import { testFolder } from './folder.ts'
import { hasProgram } from './programs.ts'

/**
 * Whether sshd can run, the OpenSSH client and its tools exist, and `script` for the password server that the same
 * tests use.
 */
export const HAS_SSHD: boolean =
  canSpawnSshd() && ['ssh', 'ssh-keygen', 'ssh-agent', 'ssh-add', 'script'].every(hasProgram)

/** Since OpenSSH 9.8, sshd refuses an address after a few connections that have not logged in. */
const NO_PENALTIES = 'PerSourcePenalties no'

/** An sshd on 127.0.0.1 that accepts one key for the account `SSHD_USER`. */
export interface Sshd {
  readonly port: number
  /** The host key's fingerprint, without the prefix SHA256. */
  readonly fingerprint: string
  /** The host key as in known_hosts: its type and the key. */
  readonly hostKey: string
  /** The target for logging in. */
  readonly place: Place
  /** Restarts the server with a new host key. */
  renew(): Promise<void>
  stop(): Promise<void>
}

/** @param program returns the command for each session, given the home folder; a shell by default */
export async function startSshd(
  lines: readonly string[] = [],
  program = (home: string): string => `HOME=${home} exec bash --login`,
): Promise<Sshd> {
  const folder = testFolder()
  const at = (name: string) => join(folder.path, name)
  makeKey(at('host'))
  makeKey(at('id'))
  writeFileSync(at('authorized_keys'), readFileSync(at('id.pub')))
  const port = await freePort('tcp')
  const config = [
    ...[
      `Port ${port}`,
      'ListenAddress 127.0.0.1',
      `HostKey ${at('host')}`,
      `AuthorizedKeysFile ${at('authorized_keys')}`,
    ],
    ...[
      `ForceCommand ${program(folder.path)}`,
      // By default, fish uses a folder in /tmp with the account's name, which another user's tests may own
      `SetEnv SHLVL=5 "XDG_RUNTIME_DIR=${folder.path}"`,
      'StrictModes no',
      'UsePAM no',
      'PidFile none',
      'PrintLastLog no',
      'PrintMotd no',
      'MaxStartups 500',
      ...(knowsOption(NO_PENALTIES) ? [NO_PENALTIES] : []),
      ...lines,
    ],
  ]
  writeFileSync(at('sshd.conf'), `${config.join('\n')}\n`)
  let server = await run(at('sshd.conf'), port)
  return {
    port,
    fingerprint: fingerprintOf(at('host.pub')),
    hostKey: readFileSync(at('host.pub'), 'utf8').split(' ').slice(0, 2).join(' '),
    place: { url: `ssh://${SSHD_USER}@127.0.0.1:${port}`, identity: at('id'), knownHosts: at('known_hosts') },
    renew: async () => {
      await stopServer(server)
      makeKey(at('host'))
      server = await run(at('sshd.conf'), port)
    },
    stop: async () => {
      await stopServer(server)
      folder.remove()
    },
  }
}

function knowsOption(option: string): boolean {
  const { stderr } = spawnSync('/usr/sbin/sshd', ['-t', '-f', '/dev/null', '-o', option])
  return !stderr.includes('Bad configuration option')
}

function makeKey(file: string): void {
  // ssh-keygen would ask before it overwrites a key
  rmSync(file, { force: true })
  execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', file])
}

function fingerprintOf(file: string): string {
  const key = Buffer.from(readFileSync(file, 'utf8').split(' ')[1] ?? '', 'base64')
  return createHash('sha256').update(key).digest('base64').replace(/=+$/, '')
}

async function run(config: string, port: number): Promise<ChildProcess> {
  const server = spawnSshd(config)
  let log = ''
  server.stderr.setEncoding('utf8')
  await new Promise<void>((resolve, reject) => {
    server.stderr.on('data', (text: string) => {
      log += text
      if (log.includes(`listening on 127.0.0.1 port ${port}`)) resolve()
    })
    server.once('exit', () => reject(new Error(`sshd has ended:\n${log}`)))
  })
  return server
}

async function stopServer(server: ChildProcess): Promise<void> {
  if (server.exitCode !== null || server.signalCode !== null) return
  server.kill()
  await once(server, 'exit')
}
