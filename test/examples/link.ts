import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'

/** A network link to a TCP port of this machine, which a test can break. */
export class Link {
  readonly #server = createServer({ noDelay: true }, (near) => this.#join(near))
  readonly #port: number
  readonly #ends = new Set<Socket>()

  constructor(port: number) {
    this.#port = port
  }

  /** Returns the address for clients. */
  async start(): Promise<string> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening')
    return `tcp://127.0.0.1:${(this.#server.address() as AddressInfo).port}`
  }

  #join(near: Socket): void {
    const far = connect({ port: this.#port, host: '127.0.0.1', noDelay: true })
    for (const [one, other] of [
      [near, far],
      [far, near],
    ] as const) {
      this.#ends.add(one)
      one.on('error', () => other.destroy()).on('close', () => this.#ends.delete(one))
      one.pipe(other)
    }
  }

  /** Closes all connections. What is on its way is lost. */
  cut(): void {
    for (const each of this.#ends) each.destroy()
  }

  /** Discards all further data of the current connections, and tells neither side. */
  silence(): void {
    for (const each of this.#ends) each.unpipe().resume()
  }

  close(): void {
    this.cut()
    this.#server.close()
  }
}
