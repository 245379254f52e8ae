import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { portOf } from './cable.ts'

/** A TCP load balancer. Like the simplest ones, it does not try another backend if one refuses. */
export class Forwarder {
  /** New connections go to these addresses in turn. */
  backends: string[] = []
  connections = 0
  readonly #server = createServer({ noDelay: true }, (near) => this.#join(near))
  readonly #ends = new Set<Socket>()

  async start(): Promise<string> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening')
    return `tcp://127.0.0.1:${(this.#server.address() as AddressInfo).port}`
  }

  #join(near: Socket): void {
    const backend = this.backends[this.connections++ % this.backends.length]
    if (backend === undefined) {
      near.destroy()
      return
    }
    const far = connect({ port: portOf(backend), host: '127.0.0.1', noDelay: true })
    for (const [one, other] of [
      [near, far],
      [far, near],
    ] as const) {
      this.#ends.add(one)
      one.on('error', () => other.destroy()).on('close', () => this.#ends.delete(one))
      one.pipe(other)
    }
  }

  /** Resets all connections. */
  cut(): void {
    for (const each of this.#ends) each.destroy()
  }

  close(): void {
    this.cut()
    this.#server.close()
  }
}
