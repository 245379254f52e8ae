import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'

interface Connection {
  readonly client: Socket
  readonly server: Socket
  isStalled: boolean
}

/** A TCP relay whose current connections can be cut, ended or stalled. New connections always work. */
export class Link {
  readonly #connections = new Set<Connection>()
  readonly #listener = createServer({ noDelay: true }, (client) => this.#accept(client))
  #port = 0
  #trigger: { isDue(bytes: number): boolean; act(): unknown } | null = null

  /** Resolves to the port at which the relay listens. */
  async open(port: number): Promise<number> {
    this.#port = port
    await once(this.#listener.listen(0, '127.0.0.1'), 'listening')
    return (this.#listener.address() as AddressInfo).port
  }

  /**
   * Calls `isDue` with the size of each chunk. Once it returns true, stalls that connection and calls `act`.
   */
  stallWhen(isDue: (bytes: number) => boolean, act: () => unknown): void {
    this.#trigger = { isDue, act }
  }

  stallAfter(bytes: number, act: () => unknown): void {
    let left = bytes
    this.stallWhen((count) => {
      left -= count
      return left <= 0
    }, act)
  }

  stall(): void {
    for (const each of this.#connections) each.isStalled = true
  }

  cut(): void {
    for (const { client, server } of this.#connections) {
      if (client.writable) client.resetAndDestroy()
      server.destroy()
    }
  }

  /** Closes the connections gracefully, as a server does. */
  end(): void {
    for (const { client, server } of this.#connections) {
      client.end()
      server.destroy()
    }
  }

  cutStalled(): void {
    for (const { server, isStalled } of this.#connections) if (isStalled) server.destroy()
  }

  close(): void {
    this.#listener.close()
    for (const { client, server } of this.#connections) for (const each of [client, server]) each.destroy()
  }

  #accept(client: Socket): void {
    const server = connect({ port: this.#port, host: '127.0.0.1', noDelay: true })
    const connection = { client, server, isStalled: false }
    this.#connections.add(connection)
    this.#forward(client, server, connection)
    this.#forward(server, client, connection)
  }

  #forward(from: Socket, to: Socket, connection: Connection): void {
    from.on('error', () => {})
    from.on('close', () => {
      if (to.destroyed) this.#connections.delete(connection)
      else if (!connection.isStalled) to.end()
    })
    from.on('data', (chunk: Buffer) => {
      const trigger = this.#trigger
      if (connection.isStalled) return
      if (!trigger?.isDue(chunk.length)) return void (to.writable && to.write(chunk))
      this.#trigger = null
      connection.isStalled = true
      trigger.act()
    })
  }
}
