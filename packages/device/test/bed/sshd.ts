import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePort } from '../../../../test/helpers/port.ts'
import type { Place } from '../../src/index.ts'
import { testFolder } from './folder.ts'
import { hasProgram } from './programs.ts'

const PROGRAM = '/usr/sbin/sshd'
/** With OpenSSH's client and its tools, and with `script` for the password server that the same tests use. */
export const HAS_SSHD: boolean =
  existsSync(PROGRAM) && ['ssh', 'ssh-keygen', 'ssh-agent', 'ssh-add', 'script'].every(hasProgram)

/** An sshd of our own user on 127.0.0.1, which lets in one key. */
export interface Sshd {
  readonly port: number
  /** Of its host key, without SHA256. */
  readonly fingerprint: string
  /** Its host key, as in files: the kind and the key. */
  readonly hostKey: string
  /** What is needed to log in there. */
  readonly place: Place
  /** Gives it another host key. */
  renew(): Promise<void>
  stop(): Promise<void>
}

/** @param program what runs for each session, in the given home folder; by default a shell */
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
      // What the files of the user who runs the tests do at login is no part of them
      `ForceCommand ${program(folder.path)}`,
      'SetEnv SHLVL=5',
      'StrictModes no',
      'UsePAM no',
      'PidFile none',
      'PrintLastLog no',
      'PrintMotd no',
      'MaxStartups 500',
      ...lines,
    ],
  ]
  writeFileSync(at('sshd.conf'), `${config.join('\n')}\n`)
  // As root, sshd wants its folder for unprivileged children
  if (process.getuid?.() === 0) mkdirSync('/run/sshd', { recursive: true })
  let server = await run(at('sshd.conf'), port)
  return {
    port,
    fingerprint: fingerprintOf(at('host.pub')),
    hostKey: readFileSync(at('host.pub'), 'utf8').split(' ').slice(0, 2).join(' '),
    place: { url: `ssh://127.0.0.1:${port}`, identity: at('id'), knownHosts: at('known_hosts') },
    renew: async () => {
      await end(server)
      makeKey(at('host'))
      server = await run(at('sshd.conf'), port)
    },
    stop: async () => {
      await end(server)
      folder.remove()
    },
  }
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
  const server = spawn(PROGRAM, ['-D', '-e', '-f', config], { stdio: ['ignore', 'ignore', 'pipe'] })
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

async function end(server: ChildProcess): Promise<void> {
  if (server.exitCode !== null || server.signalCode !== null) return
  server.kill()
  await once(server, 'exit')
}
