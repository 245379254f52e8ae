import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { freePort } from '../../../../test/helpers/port.ts'

/** A real etcd of this machine. */
export class Etcd {
  readonly endpoint: string
  readonly #process: ChildProcess

  private constructor(folder: string, port: number, peerPort: number) {
    this.endpoint = `http://127.0.0.1:${port}`
    const peer = `http://127.0.0.1:${peerPort}`
    const own = ['--name', 'own', '--data-dir', folder, '--initial-cluster', `own=${peer}`]
    const clients = ['--listen-client-urls', this.endpoint, '--advertise-client-urls', this.endpoint]
    const peers = ['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer]
    this.#process = spawn('etcd', [...own, ...clients, ...peers], { stdio: 'ignore' })
  }

  static async start(folder: string): Promise<Etcd> {
    return new Etcd(folder, await freePort('tcp'), await freePort('tcp'))
  }

  async isHealthy(): Promise<boolean> {
    const response = await fetch(`${this.endpoint}/health`).catch(() => null)
    return response?.ok === true && (await response.text()).includes('true')
  }

  async close(): Promise<void> {
    const ended = once(this.#process, 'exit')
    this.#process.kill('SIGKILL')
    await ended
  }
}
