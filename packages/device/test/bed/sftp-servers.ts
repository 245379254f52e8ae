// Real SFTP servers, for the tests of their differences. Each runs unprivileged, for an account that exists only in
// its own namespaces.

import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { isLinux } from '../../../../test/helpers/linux.ts'
import { freePort } from '../../../../test/helpers/port.ts'
import { until } from '../../../../test/helpers/until.ts'
import type { Place } from '../../src/index.ts'
import { testFolder } from './folder.ts'
import { type Routes, useRoutesTo } from './routes.ts'
import { HAS_SSHD, startSshd } from './sshd.ts'

/** `.ci/install` unpacks the servers here. */
const CACHE = join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'czmq')
const PROGRAMS = {
  'sftp-server': '/usr/lib/openssh/sftp-server',
  gesftpserver: `${CACHE}/gesftpserver/usr/libexec/gesftpserver`,
  proftpd: `${CACHE}/proftpd/usr/sbin/proftpd`,
  rclone: `${CACHE}/rclone/usr/bin/rclone`,
} as const
const [USER, ID] = ['tester', 2000]

interface Running {
  readonly port: number
  readonly place: Place
  stop(): Promise<void>
}

/** A server with its settings. */
export interface SftpServer {
  readonly program: keyof typeof PROGRAMS
  /** Serves `folder/home`. The server may keep its own files in `folder`. */
  start(folder: string): Promise<Running>
}

export interface SftpBed extends Routes {
  /** The folder in which relative paths on the server start. */
  readonly home: string
  /** A folder for the client's files. */
  readonly local: string
}

/** Defines a suite whose tests share a server. */
export function describeWithSftp(server: SftpServer, title: string, body: (bed: SftpBed) => void): void {
  const { program } = server
  describeWith(HAS_SSHD ? program : 'sshd', HAS_SSHD && existsSync(PROGRAMS[program]), title, () => {
    const { path, remove } = testFolder()
    const [home, local] = [`${path}/home`, `${path}/local`]
    let running: Running
    before(async () => {
      for (const each of [home, local]) mkdirSync(each)
      running = await server.start(path)
    })
    const routes = useRoutesTo(() => running)
    after(async () => {
      await running?.stop()
      remove()
    })
    body({ ...routes, home, local })
  })
}

/**
 * OpenSSH's sshd, with a program that speaks SFTP.
 *
 * @param getCommand returns the shell command, given the program's path
 */
export function subsystem(
  program: 'sftp-server' | 'gesftpserver',
  getCommand = (path: string): string => path,
): SftpServer {
  const start = async (folder: string) => {
    const command = `umask 22; cd ${folder}/home; ${getCommand(PROGRAMS[program])}`
    const sshd = await startSshd(['Subsystem sftp sftp-server'], () => command)
    writeFileSync(`${folder}/known`, `* ${sshd.hostKey}\n`)
    return { ...sshd, place: { ...sshd.place, knownHosts: `${folder}/known` } }
  }
  return { program, start }
}

/** @param settings further lines of the configuration */
export function proftpd(...settings: readonly string[]): SftpServer {
  const start = async (folder: string) => {
    const port = await freePort('tcp')
    makeKeys(folder)
    const files = {
      keys: execFileSync('ssh-keygen', ['-e', '-f', `${folder}/id.pub`]),
      // Debian's releases differ in the modules that are built in
      'proftpd.conf': `ModulePath ${CACHE}/proftpd/usr/lib/proftpd\nLoadModule mod_sftp.c
        <IfModule !mod_xfer.c>\nLoadModule mod_xfer.c\n</IfModule>\n${settings.join('\n')}
        DefaultAddress 127.0.0.1\nSocketBindTight on\nPort ${port}\nUseIPv6 off\nUseReverseDNS off
        PidFile ${folder}/pid\nScoreboardFile off\nControlsEngine off\nWtmpLog off
        <IfModule mod_delay.c>\nDelayTable none\nDelayEngine off\n</IfModule>
        AuthOrder mod_auth_unix.c\nUser ${USER}\nGroup ${USER}\nRequireValidShell off\nUmask 022\nAllowOverwrite on
        SFTPEngine on\nSFTPHostKey ${folder}/host\nSFTPAuthorizedUserKeys file:${folder}/keys\n`,
    }
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text, { mode: 0o600 })
    const libraries = readdirSync(`${CACHE}/proftpd/usr/lib`).map(
      (each) => `${CACHE}/proftpd/usr/lib/${each}`,
    )
    const command = ['env', `LD_LIBRARY_PATH=${libraries.join(':')}`, PROGRAMS.proftpd]
    return serve([...command, '-n', '-c', `${folder}/proftpd.conf`], { folder, port, ready: 'STARTUP' })
  }
  return { program: 'proftpd', start }
}

export function rclone(): SftpServer {
  const start = async (folder: string) => {
    const port = await freePort('tcp')
    makeKeys(folder)
    // Without its cache of folders, rclone sees the files that a test has changed
    const options = ['--addr', `127.0.0.1:${port}`, '--config', '/dev/null', '--dir-cache-time', '0']
    const keys = ['--key', `${folder}/host`, '--authorized-keys', `${folder}/id.pub`]
    const command = [PROGRAMS.rclone, 'serve', 'sftp', `${folder}/home`, ...options, ...keys]
    return serve(command, { folder, port, ready: 'listening' })
  }
  return { program: 'rclone', start }
}

function makeKeys(folder: string): void {
  for (const name of ['host', 'id'])
    execFileSync('ssh-keygen', ['-q', '-t', 'ecdsa', '-m', 'PEM', '-N', '', '-f', join(folder, name)])
  writeFileSync(`${folder}/known`, `* ${readFileSync(`${folder}/host.pub`)}`)
}

/** Starts a server, and waits until its log contains `ready`. */
async function serve(
  command: readonly string[],
  { folder, port, ready }: { folder: string; port: number; ready: string },
): Promise<Running> {
  if (!isLinux) return Promise.reject(new Error('The server needs Linux'))
  writeFileSync(`${folder}/passwd`, `${USER}:*:${ID}:${ID}::${folder}/home:/bin/sh\n`)
  writeFileSync(`${folder}/group`, `${USER}:*:${ID}:\n`)
  // The server keeps only the capability for chroot, which ProFTPD needs
  const setup = `umask 22; for each in passwd group; do mount --bind $each /etc/$each; done
    exec unshare --map-user=${ID} --map-group=${ID} --keep-caps setpriv --ambient-caps -all,+sys_chroot "$@"`
  const child = spawn('unshare', ['-rm', 'sh', '-ec', setup, 'sh', ...command], {
    cwd: folder,
    stdio: ['ignore', 'ignore', 'pipe'],
  })
  const exited = once(child, 'exit')
  let log = ''
  child.stderr.on('data', (text) => {
    log += text
  })
  await until(() => log.includes(ready) || child.exitCode !== null)
  if (child.exitCode !== null) throw new Error(log)
  return {
    port,
    place: {
      url: `ssh://${USER}@127.0.0.1:${port}`,
      identity: `${folder}/id`,
      knownHosts: `${folder}/known`,
    },
    stop: async () => {
      child.kill()
      await exited
    },
  }
}
