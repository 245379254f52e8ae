import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { freePort } from '../../../../test/helpers/port.ts'
import { EtcdStore } from '../../src/index.ts'

/** A real etcd on this machine: one member of a cluster, or all of it. */
export class Etcd {
  readonly endpoint: string
  /** Where its data is. */
  readonly folder: string = mkdtempSync(join(tmpdir(), 'czmq-etcd-'))
  readonly #peer: string
  readonly #flags: readonly string[]
  #cluster: readonly Etcd[] = [this]
  #process: ChildProcess | null = null
  #prefixes = 0

  private constructor(port: number, peerPort: number, flags: readonly string[]) {
    this.endpoint = `http://127.0.0.1:${port}`
    this.#peer = `http://127.0.0.1:${peerPort}`
    this.#flags = flags
  }

  static async make(...flags: readonly string[]): Promise<Etcd> {
    const etcd = new Etcd(await freePort('tcp'), await freePort('tcp'), flags)
    await etcd.start()
    return etcd
  }

  /** The members of one cluster. */
  static async makeCluster(count: number): Promise<Etcd[]> {
    const members: Etcd[] = []
    while (members.length < count) members.push(new Etcd(await freePort('tcp'), await freePort('tcp'), []))
    for (const each of members) each.#cluster = members
    await Promise.all(members.map((each) => each.start()))
    return members
  }

  /** The flags with which it is started. */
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

  /** Starts it, with what it had before; or with other flags. */
  async start(flags: readonly string[] = this.flags): Promise<void> {
    this.#process = spawn('etcd', flags, { stdio: 'ignore' })
    const end = Date.now() + 60_000
    for (;;) {
      const response = await fetch(`${this.endpoint}/health`).catch(() => null)
      if (response?.ok && (await response.text()).includes('true')) return
      if (Date.now() > end) throw new Error('etcd does not start')
      await new Promise((resolve) => setTimeout(resolve, 50))
    }
  }

  /** Freezes it, as a machine without power is; or lets it go on. */
  signal(name: 'SIGSTOP' | 'SIGCONT'): void {
    this.#process?.kill(name)
  }

  /** A store whose keys no other test uses. */
  fresh(): Promise<EtcdStore> {
    this.#prefixes++
    return this.open()
  }

  /** A store with the keys of the last one. */
  open(): Promise<EtcdStore> {
    return EtcdStore.open({ endpoints: this.endpoint, prefix: this.prefix, timeout: 60_000 })
  }

  get prefix(): string {
    return `/test/${this.#prefixes}/`
  }

  /** Asks it directly. */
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

/** `describe` for tests that need etcd. */
export function describeEtcd(title: string, body: (this: Mocha.Suite, etcd: () => Etcd) => void): void {
  const isThere = spawnSync('etcd', ['--version']).status === 0
  describeWith('etcd (Debian has it in etcd-server)', isThere, title, function () {
    let etcd: Etcd
    before(async () => {
      etcd = await Etcd.make()
    })
    after(() => etcd.close())
    body.call(this, () => etcd)
  })
}
