// Runs a command as a container engine or systemd would: without root, on a read-only file system that has only its own mounts.

import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { EventEmitter, once } from 'node:events'
import { existsSync, realpathSync } from 'node:fs'
import { dirname, isAbsolute, join } from 'node:path'
import type { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { library } from 'czmq'
import type { Network } from '../../../packages/remote/test/helpers/network.ts'
import { ROOT } from './files.ts'

export type Machine = 'a' | 'b'
export const MACHINES: readonly Machine[] = ['a', 'b']
export const ADDRESSES: Record<Machine, string> = { a: '10.213.0.1', b: '10.213.0.2' }

export interface Mount {
  source: string
  target: string
  isWritable?: boolean
}

/** One process of a deployment, as its file describes it. */
export interface Unit {
  role: string
  machine: Machine
  /** The host name that the platform gives it. */
  hostName?: string
  command: string[]
  healthCheck?: string[] | undefined
  environment: Record<string, string>
  user: number
  mounts: Mount[]
}

/** What the units of a deployment share. */
export interface Site {
  network: Network
  /** The copy of the example. It also has the file `hosts`. */
  folder: string
}

function mountOptions({ source, target, isWritable }: Mount): string[] {
  // Without --dir, only root could enter the parent folders
  return ['--dir', dirname(target), isWritable ? '--bind' : '--ro-bind', source, target]
}

function sandboxOptions({ folder }: Site, { mounts, environment }: Unit): string[] {
  const system = ['/usr', '/bin', '/sbin', '/lib', '/lib64', '/etc/ld.so.cache', '/etc/alternatives']
  const { LD_PRELOAD = '', CZMQ_TEST_CLOCK = '' } = process.env
  const clockFiles = [...LD_PRELOAD.split(':'), CZMQ_TEST_CLOCK]
  // bwrap cannot mount on a symbolic link
  const CZMQ_LIBRARY = isAbsolute(library.path) ? realpathSync(library.path) : library.path
  // Node may have libraries beside its folder
  const programs = [dirname(dirname(process.execPath)), ROOT, CZMQ_LIBRARY, ...clockFiles].filter(isAbsolute)
  const PATH = (environment.PATH ?? '$PATH').replace('$PATH', `${dirname(process.execPath)}:/usr/bin:/bin`)
  const variables = { ...environment, PATH, CZMQ_LIBRARY, LD_PRELOAD, CZMQ_TEST_CLOCK }
  return [
    ['--unshare-pid', '--as-pid-1', '--die-with-parent', '--clearenv', '--proc', '/proc', '--dev', '/dev'],
    // Before the repository and Node, which may be in /tmp
    ...mounts.map(mountOptions),
    ...[...system, ...programs]
      .filter(existsSync)
      .map((each) => mountOptions({ source: each, target: each })),
    mountOptions({ source: join(folder, 'app'), target: '/opt/czmq' }),
    mountOptions({ source: join(folder, 'hosts'), target: '/etc/hosts' }),
    ['--chdir', '/opt/czmq'],
    ...Object.entries(variables).map((each) => ['--setenv', ...each]),
    ['--remount-ro', '/'],
  ].flat()
}

/** A command in the sandbox of a unit. */
export class Sandbox {
  stdout = ''
  stderr = ''
  readonly #child: ChildProcess
  readonly #closed: Promise<unknown>
  readonly #info: Promise<string>
  readonly #events = new EventEmitter()
  #isClosed = false

  constructor(site: Site, unit: Unit, command: readonly string[]) {
    const [ip, ...onMachine] = site.network.on(unit.machine)
    const user = [`--reuid=${unit.user}`, `--regid=${unit.user}`, '--clear-groups', '--pdeathsig=keep']
    const sandbox = ['bwrap', '--info-fd', '3', ...sandboxOptions(site, unit), 'setpriv', ...user]
    this.#child = spawn(ip, [...onMachine, ...sandbox, ...command], {
      stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
    })
    this.#info = text(this.#child.stdio[3] as Readable)
    for (const name of ['stdout', 'stderr'] as const)
      this.#child[name]?.setEncoding('utf8').on('data', (chunk: string) => {
        this[name] += chunk
        this.#events.emit('change')
      })
    this.#closed = once(this.#child, 'close').then(() => {
      this.#isClosed = true
      this.#events.emit('change')
    })
  }

  /** Waits until the output fulfils a condition. */
  async until(isMet: () => boolean): Promise<void> {
    const signal = AbortSignal.timeout(90_000)
    while (!isMet()) {
      if (this.#isClosed || signal.aborted) assert.fail(`Not seen: ${isMet}\n${this.#lastOutput}`)
      await once(this.#events, 'change', { signal }).catch(() => undefined)
    }
  }

  /** Waits for the exit code 0, and returns the output. */
  async succeeded(): Promise<string> {
    await this.#closed
    assert.equal(this.#child.exitCode, 0, this.#lastOutput)
    return this.stdout
  }

  /**
   * Sends a signal to the command itself, because bubblewrap does not forward signals, and waits until it
   * exits.
   */
  async stop(signal: NodeJS.Signals): Promise<void> {
    const [, pid] = /"child-pid": (\d+)/.exec(await this.#info) ?? []
    try {
      if (pid && this.#child.exitCode === null) process.kill(Number(pid), signal)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error
    }
    await this.#closed
  }

  endInput(): void {
    this.#child.stdin?.end()
  }

  get #lastOutput(): string {
    return `${this.stdout.slice(-1000)}${this.stderr.slice(-2000)}`
  }
}
