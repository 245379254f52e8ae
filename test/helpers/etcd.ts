import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describeWith } from './describe-with.ts'
import { freePort } from './port.ts'
import { until } from './until.ts'

type EtcdClass<T> = new (port: number, peerPort: number, flags: readonly string[]) => T

/** A real etcd on this machine: a single server, or one member of a cluster. */
export class EtcdServer {
  readonly endpoint: string
  /** The data directory. */
  readonly folder: string = mkdtempSync(join(tmpdir(), 'czmq-etcd-'))
  readonly #peer: string
  readonly #flags: readonly string[]
  #cluster: readonly EtcdServer[] = [this]
  #process: ChildProcess | null = null

  constructor(port: number, peerPort: number, flags: readonly string[]) {
    this.endpoint = `http://127.0.0.1:${port}`
    this.#peer = `http://127.0.0.1:${peerPort}`
    this.#flags = flags
  }

  /** Starts a single server on free ports. */
  static async make<T extends EtcdServer>(this: EtcdClass<T>, ...flags: readonly string[]): Promise<T> {
    const etcd = new this(await freePort('tcp'), await freePort('tcp'), flags)
    await etcd.start()
    return etcd
  }

  /** Starts a cluster, and resolves to its members. */
  static async makeCluster<T extends EtcdServer>(this: EtcdClass<T>, count: number): Promise<T[]> {
    const members: T[] = []
    while (members.length < count) members.push(new this(await freePort('tcp'), await freePort('tcp'), []))
    for (const each of members) each.#cluster = members
    await Promise.all(members.map((each) => each.start()))
    return members
  }

  /** The flags that `start` uses by default. */
  get flags(): string[] {
    const urls = ['--listen-client-urls', this.endpoint, '--advertise-client-urls', this.endpoint]
    const peers = ['--listen-peer-urls', this.#peer, '--initial-advertise-peer-urls', this.#peer]
    const all = this.#cluster.map((each) => `${each.#name}=${each.#peer}`).join()
    const cluster = ['--name', this.#name, '--initial-cluster', all, '--data-dir', this.folder]
    return [...urls, ...peers, ...cluster, ...this.#flags]
  }

  get #name(): string {
    return new URL(this.#peer).port
  }

  /** Starts or restarts the server with its existing data, and resolves when it is healthy. */
  async start(flags: readonly string[] = this.flags): Promise<void> {
    // A slow fsync makes etcd fail requests and elect new leaders. Written data survives a kill without it
    const env = { ...process.env, ETCD_UNSAFE_NO_FSYNC: 'true' }
    this.#process = spawn('etcd', flags, { stdio: 'ignore', env })
    await until(() => this.#isHealthy(), { description: 'etcd to start' })
  }

  async #isHealthy(): Promise<boolean> {
    const response = await fetch(`${this.endpoint}/health`).catch(() => null)
    return response?.ok === true && (await response.text()).includes('true')
  }

  /** Freezes or resumes the process. A frozen server looks like a machine that has lost power. */
  signal(name: 'SIGSTOP' | 'SIGCONT'): void {
    this.#process?.kill(name)
  }

  /** Sends a request to etcd's JSON API. */
  async ask(path: string, body: object): Promise<unknown> {
    return (await fetch(`${this.endpoint}/v3/${path}`, { method: 'POST', body: JSON.stringify(body) })).json()
  }

  async kill(): Promise<void> {
    if (!this.#process) return
    const ended = once(this.#process, 'exit')
    this.#process.kill('SIGKILL')
    await ended
    this.#process = null
  }

  async close(): Promise<void> {
    await this.kill()
    rmSync(this.folder, { recursive: true, force: true })
  }
}

/** Like `describe`, but skipped if etcd is not installed. */
export function describeWithEtcd(title: string, body: (this: Mocha.Suite) => void): void {
  const isInstalled = spawnSync('etcd', ['--version']).status === 0
  describeWith('etcd (Debian has it in etcd-server)', isInstalled, title, body)
}
