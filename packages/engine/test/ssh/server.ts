import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { freePort } from '../../../../test/helpers/port.ts'
import { canSpawnSshd, SSHD_USER, spawnSshd } from '../../../../test/helpers/sshd-account.ts'

const COMMAND = join(import.meta.dirname, '../../dist/cli/main.js')

/** Returns the missing prerequisite for these tests, if any. */
export function findMissingPrerequisite(): string | null {
  if (!canSpawnSshd()) return 'sshd with user namespaces'
  return ['/usr/bin/ssh', '/usr/bin/python3'].find((file) => !existsSync(file)) ?? null
}

/**
 * A local SSH server for tests. Each host alias simulates a different machine: `n1` and `n2` have
 * czmq-engine, `p1` and `p2` have only Python, `nvm` has czmq-engine only in login shells, and `empty` has
 * neither. `stranger` uses an unauthorised key, `new` has an unknown host key, `changed` has a changed host
 * key, and `unknown` does not resolve.
 */
export class SshServer implements AsyncDisposable {
  readonly #folder = mkdtempSync(join(tmpdir(), 'czmq-ssh-'))
  #end = async () => {}

  /** The options that make `Engines.ssh` connect to this server. */
  get ssh(): { args: string[] } {
    return { args: ['-F', this.file('config')] }
  }

  /** Returns the path of one of the server's files. `home` is its users' home directory. */
  file(name: string): string {
    return join(this.#folder, name)
  }

  /** Starts the server. `settings` are added to its sshd_config. */
  async start(settings: Readonly<Record<string, number>> = {}): Promise<this> {
    const port = await freePort('tcp')
    for (const key of ['host', 'node', 'python', 'nvm', 'empty', 'stranger'])
      execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', this.file(key)])
    this.#writeHome()
    this.#writeKeys()
    this.#writeServer(port, settings)
    this.#writeClient(port)
    const server = spawnSshd(this.file('sshd_config'))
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

  /**
   * Creates the folders with each host's programs. The login profile prints some text, as real ones often do.
   */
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

  /** Writes the authorised keys. The client's key selects which programs the simulated host has. */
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

  #writeServer(port: number, extraSettings: Readonly<Record<string, number>>): void {
    const settings = {
      ...{ ListenAddress: '127.0.0.1', Port: port, HostKey: this.file('host'), PidFile: 'none' },
      ...{
        AuthorizedKeysFile: this.file('authorized_keys'),
        PermitUserEnvironment: 'yes',
        StrictModes: 'no',
      },
      ...{ PasswordAuthentication: 'no', KbdInteractiveAuthentication: 'no', UsePAM: 'no' },
    }
    writeFileSync(this.file('sshd_config'), formatConfig({ ...settings, ...extraSettings }))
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
      ...{ Host: '*', HostName: '127.0.0.1', Port: port, User: SSHD_USER },
      ...{ HostKeyAlias: 'tests', UserKnownHostsFile: this.file('known_hosts') },
      ...{ GlobalKnownHostsFile: '/dev/null', IdentitiesOnly: 'yes', IdentityAgent: 'none' },
    }
    // An address of the wrong family fails to resolve without a DNS query
    const special =
      'Host new\nHostKeyAlias new\nHost changed\nHostKeyAlias changed\nHost unknown\nAddressFamily inet6\n'
    writeFileSync(this.file('config'), identities.join('') + special + formatConfig(common))
  }
}

function formatConfig(settings: Readonly<Record<string, string | number>>): string {
  return Object.entries(settings)
    .map(([name, value]) => `${name} ${value}\n`)
    .join('')
}
