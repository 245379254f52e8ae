import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir, userInfo } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { freePort } from '../../../../test/helpers/port.ts'

const SSHD = '/usr/sbin/sshd'
/** sshd of the system administrator locks itself in here before it knows who is there. */
const PRIVILEGE_SEPARATION = '/run/sshd'
const COMMAND = join(import.meta.dirname, '../../dist/cli/main.js')

/** What keeps these tests from running here, if anything does. */
export function missing(): string | null {
  const absent = [SSHD, '/usr/bin/ssh', '/usr/bin/python3'].find((file) => !existsSync(file))
  if (absent !== undefined) return absent
  if (process.getuid?.() !== 0 || existsSync(PRIVILEGE_SEPARATION)) return null
  try {
    mkdirSync(PRIVILEGE_SEPARATION, { mode: 0o755 })
    return null
  } catch {
    return PRIVILEGE_SEPARATION
  }
}

/**
 * An SSH server of this machine for the tests alone. Its clients know it by several names: `n1` and `n2` have czmq-engine,
 * `p1` and `p2` only Python, `nvm` has czmq-engine for login shells alone, and `empty` has nothing. `stranger` has a key that the server does
 * not know, the host key of `new` was never seen, that of `changed` was another one, and `unknown` has no address.
 */
export class SshServer implements AsyncDisposable {
  readonly #folder = mkdtempSync(join(tmpdir(), 'czmq-ssh-'))
  #end = async () => {}

  /** Options that lead `Engines.ssh` here. */
  get ssh(): { args: string[] } {
    return { args: ['-F', this.file('config')] }
  }

  /** The path of a file of the server. `home` is the folder of its users. */
  file(name: string): string {
    return join(this.#folder, name)
  }

  async start(): Promise<this> {
    const port = await freePort('tcp')
    for (const key of ['host', 'node', 'python', 'nvm', 'empty', 'stranger'])
      execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', this.file(key)])
    this.#writeHome()
    this.#writeKeys()
    this.#writeServer(port)
    this.#writeClient(port)
    const server = spawn(SSHD, ['-D', '-e', '-f', this.file('sshd_config')], {
      stdio: ['ignore', 'ignore', 'pipe'],
    })
    const ended = once(server, 'exit')
    this.#end = async () => {
      server.kill()
      await ended
    }
    const said: string[] = []
    for await (const line of createInterface(server.stderr)) {
      said.push(line)
      if (!line.startsWith('Server listening')) continue
      server.stderr.resume()
      return this
    }
    throw new Error(said.join('\n'))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#end()
    rmSync(this.#folder, { recursive: true })
  }

  /** Folders with the programs that hosts have. Their profile prints something, as some do. */
  #writeHome(): void {
    mkdirSync(this.file('home'))
    writeFileSync(this.file('home/.bashrc'), 'echo Welcome; printf "no line end"\n')
    writeFileSync(this.file('home/.profile'), `PATH=${this.file('bin')}:$PATH; echo Hello\n`)
    mkdirSync(this.file('bin'))
    const command = `#!/bin/sh\nexec "${process.execPath}" "${COMMAND}" "$@"\n`
    writeFileSync(this.file('bin/czmq-engine'), command, { mode: 0o755 })
    mkdirSync(this.file('tools'))
    for (const tool of ['env', 'sed']) symlinkSync(`/usr/bin/${tool}`, this.file(`tools/${tool}`))
  }

  /** What a host has follows from the key of its client. */
  #writeKeys(): void {
    const system = ['/usr/bin', '/bin']
    const hosts = {
      node: { PATH: [this.file('bin'), ...system], SHELL: '/bin/false' },
      python: { PATH: system, SHELL: '/bin/false' },
      nvm: { PATH: system, SHELL: '/bin/sh' },
      empty: { PATH: [this.file('tools')], SHELL: '/bin/false' },
    }
    const keys = Object.entries(hosts).map(([name, { PATH, SHELL }]) => {
      const environment = { PATH: PATH.join(':'), SHELL, HOME: this.file('home') }
      const options = Object.entries(environment).map(([key, value]) => `environment="${key}=${value}"`)
      return `${options.join(',')} ${readFileSync(this.file(`${name}.pub`), 'utf8')}`
    })
    writeFileSync(this.file('authorized_keys'), keys.join(''))
  }

  #writeServer(port: number): void {
    const settings = {
      ...{ ListenAddress: '127.0.0.1', Port: port, HostKey: this.file('host'), PidFile: 'none' },
      ...{
        AuthorizedKeysFile: this.file('authorized_keys'),
        PermitUserEnvironment: 'yes',
        StrictModes: 'no',
      },
      ...{ PasswordAuthentication: 'no', KbdInteractiveAuthentication: 'no', UsePAM: 'no' },
    }
    writeFileSync(this.file('sshd_config'), linesOf(settings))
  }

  #writeClient(port: number): void {
    const [type, key] = readFileSync(this.file('host.pub'), 'utf8').split(' ')
    const [, other] = readFileSync(this.file('stranger.pub'), 'utf8').split(' ')
    writeFileSync(this.file('known_hosts'), `tests ${type} ${key}\nchanged ${type} ${other}\n`)
    const keys = { 'n1 n2': 'node', 'p1 p2': 'python', nvm: 'nvm', empty: 'empty', stranger: 'stranger' }
    const identities = Object.entries(keys).map(
      ([hosts, name]) => `Host ${hosts}\nIdentityFile ${this.file(name)}\n`,
    )
    const common = {
      ...{ Host: '*', HostName: '127.0.0.1', Port: port, User: userInfo().username },
      ...{ HostKeyAlias: 'tests', UserKnownHostsFile: this.file('known_hosts') },
      ...{ GlobalKnownHostsFile: '/dev/null', IdentitiesOnly: 'yes', IdentityAgent: 'none' },
    }
    // An address of the other family, so no server for names is asked
    const special =
      'Host new\nHostKeyAlias new\nHost changed\nHostKeyAlias changed\nHost unknown\nAddressFamily inet6\n'
    writeFileSync(this.file('config'), identities.join('') + special + linesOf(common))
  }
}

function linesOf(settings: Readonly<Record<string, string | number>>): string {
  return Object.entries(settings)
    .map(([name, value]) => `${name} ${value}\n`)
    .join('')
}
