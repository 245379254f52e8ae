// A host with a real sshd, sudo and accounts. It runs in its own mount and PID namespaces, with overlays on
// /etc and /usr, so it leaves no changes on the machine.

import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { chmodSync, existsSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { isLinux, skipUnlessLinux } from '../../../../test/helpers/linux.ts'
import { freePort } from '../../../../test/helpers/port.ts'
import { describeIf } from '../../../../test/helpers/skip.ts'
import { until } from '../../../../test/helpers/until.ts'
import { type Place, secret } from '../../src/index.ts'
import { testFolder } from './folder.ts'
import { hasProgram } from './programs.ts'
import { HAS_SSHD } from './sshd.ts'

/** The folder into which `.ci/install` unpacks Debian's sudo package. */
const SUDO = join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'czmq/sudo')
/** For each of these shells, the host has a user of the same name who has it as the login shell. */
export const LOGIN_SHELLS: readonly string[] = ['dash', 'ash', 'zsh', 'fish', 'tcsh']
const USERS = [
  'root',
  'ada',
  'postgres',
  'nopasswd',
  'requiretty',
  'limited',
  'single',
  'forced',
  'sftp',
  'terminal',
  ...LOGIN_SHELLS,
]
export const PASSWORD: string = randomUUID()

const SUDOERS = `Defaults env_reset, use_pty, !fqdn, !lecture, timestampdir=/run/sudo
Defaults:requiretty requiretty
%users, !limited ALL=(ALL:ALL) ALL
nopasswd ALL=(ALL) NOPASSWD: ALL
limited ALL=(ALL) NOPASSWD: /usr/bin/id
`
const SETUP = String.raw`set -e; mkdir layers home; mount -t tmpfs tmpfs layers; mkdir layers/{etc,usr}{,.work}
cp -a "$0/usr/." layers/usr; chmod 4755 layers/usr/bin/sudo; ln -s "$(command -v busybox)" layers/usr/bin/ash
cp passwd shadow sudoers layers/etc; chmod 440 layers/etc/sudoers
for each in etc usr; do mount -t overlay overlay -o lowerdir=/$each,upperdir=layers/$each,workdir=layers/$each.work /$each; done
mount -t tmpfs -o mode=755 tmpfs /run; mkdir -m 755 /run/sshd
printf 'auth required pam_unix.so nodelay\naccount required pam_permit.so\nsession required pam_permit.so\n' >/etc/pam.d/sudo
for each in sudo-i su su-l; do cp /etc/pam.d/sudo /etc/pam.d/$each; done
for each in ${USERS.join(' ')}; do mkdir -m 755 home/$each; chown $each home/$each; done; chmod 700 home/root
mkdir /run/small; mount -t tmpfs -o size=4m tmpfs /run/small
for each in host id; do ssh-keygen -q -t ed25519 -N '' -f $each; done
# As the first process, bash reaps orphans. The end of its input ends all processes
/usr/sbin/sshd -D -e -f "$PWD/sshd.conf" & read`

export interface LinuxHost {
  readonly sshConfig: string
  placeOf(user: string): Place
  homeOf(user: string): string
  countLogins(): number
}

/** Defines a suite whose tests share a host. */
export function describeWithHost(title: string, body: (host: LinuxHost) => void): void {
  const canMount =
    isLinux && process.getuid?.() === 0 && spawnSync('unshare', ['-mpf', '--mount-proc', 'true']).status === 0
  const hasPrograms =
    HAS_SSHD &&
    existsSync(`${SUDO}/usr`) &&
    ['busybox', 'zsh', 'fish', 'tcsh', 'openssl', 'pgrep', 'python3'].every(hasProgram)
  if (!canMount) describeIf('root with namespaces', false)(title, () => void it('needs a host'))
  else describeWith('sshd, sudo or a shell', hasPrograms, title, () => body(useHost()))
}

function useHost(): LinuxHost {
  const { path, remove } = testFolder()
  const sshConfig = `${path}/ssh.conf`
  let log = ''
  let stop = async () => {}
  before(async function () {
    skipUnlessLinux(this)
    writeFiles(path, await freePort('tcp'))
    const child = spawn('unshare', ['-mpf', '--mount-proc', 'bash', '--norc', '-c', SETUP, SUDO], {
      cwd: path,
    })
    const closed = once(child, 'close')
    stop = async () => {
      child.stdin.destroy()
      await closed
    }
    child.stderr.on('data', (text) => {
      log += text
    })
    await until(() => log.includes('listening') || child.exitCode !== null)
    if (child.exitCode !== null) throw new Error(log)
  })
  after(() => stop().then(remove))
  return {
    sshConfig,
    placeOf: (user) => ({ url: `ssh://${user}@127.0.0.1/linux`, sshConfig, password: secret(PASSWORD) }),
    homeOf: (user) => `${path}/home/${user}`,
    countLogins: () => log.split('Accepted publickey').length - 1,
  }
}

function writeFiles(path: string, port: number): void {
  const hash = String(execFileSync('openssl', ['passwd', '-5', '-stdin'], { input: PASSWORD })).trim()
  const shellOf = (user: string) => `/usr/bin/${LOGIN_SHELLS.includes(user) ? user : 'bash'}`
  const accounts = USERS.map(
    (user, at) => `${user}:x:${at && 2000 + at}:${at && 100}::${path}/home/${user}:${shellOf(user)}\n`,
  )
  const files = {
    passwd: `${accounts.join('')}sshd:x:100:65534::/run/sshd:/usr/sbin/nologin\n`,
    shadow: USERS.map((user) => `${user}:${hash}:19000:0:99999:7:::\n`).join(''),
    sudoers: SUDOERS,
    'sshd.conf': `ListenAddress 127.0.0.1:${port}\nHostKey ${path}/host\nAuthorizedKeysFile ${path}/id.pub
      AuthenticationMethods publickey\nStrictModes no\nUsePAM no\nPidFile none\nPermitTTY no\nAcceptEnv LC_* MINE
      KexAlgorithms curve25519-sha256\nSubsystem sftp internal-sftp
      Match User terminal,requiretty,limited,sftp\nPermitTTY yes
Match User sftp\nForceCommand internal-sftp
Match User single\nMaxSessions 1\nMatch User forced\nForceCommand echo "got $SSH_ORIGINAL_COMMAND"\n`,
    'ssh.conf': `Port ${port}\nIdentityFile ${path}/id\nUserKnownHostsFile ${path}/known\nStrictHostKeyChecking accept-new\nLogLevel ERROR\n`,
  }
  chmodSync(path, 0o755)
  for (const [name, text] of Object.entries(files)) writeFileSync(join(path, name), text)
}
