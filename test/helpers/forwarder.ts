import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { type Duplex, Transform } from 'node:stream'
import { setImmediate } from 'node:timers'
import { portOf } from './port.ts'

export type Direction = 'toBackend' | 'toClient'

/** A TCP proxy on 127.0.0.1 with which a test can balance, break, delay, read or change connections. */
export class Forwarder {
  /**
   * The addresses on 127.0.0.1 that get new connections in turn. If the chosen backend refuses, or if the list
   * is empty, the client's connection is closed.
   */
  backends: string[]
  /** The number of connections that clients have opened, including those that were closed at once. */
  connections = 0
  /** Called for both directions of each new connection. May return a stream through which the bytes pass. */
  through: (direction: Direction, destination: Socket) => Duplex | undefined = () => undefined
  readonly #server = createServer({ noDelay: true }, (client) => this.#accept(client))
  readonly #sockets = new Set<Socket>()
  #isCut = false

  constructor(...backends: string[]) {
    this.backends = backends
  }

  /** Starts to listen, and resolves to the address for clients, such as `tcp://127.0.0.1:5555`. */
  async start(port: number = 0): Promise<string> {
    await once(this.#server.listen(port, '127.0.0.1'), 'listening')
    return `tcp://127.0.0.1:${(this.#server.address() as AddressInfo).port}`
  }

  /** Closes the current connections. Data in transit is lost. */
  reset(): void {
    for (const socket of this.#sockets) socket.destroy()
  }

  /** Closes the current connections, and all new ones until {@link restore} is called. */
  cut(): void {
    this.#isCut = true
    this.reset()
  }

  restore(): void {
    this.#isCut = false
  }

  /** Discards all further data of the current connections, but leaves them open. */
  silence(): void {
    for (const socket of this.#sockets) socket.unpipe().resume()
  }

  close(): void {
    this.cut()
    this.#server.close()
  }

  #accept(client: Socket): void {
    const address = this.backends[this.connections++ % this.backends.length]
    if (address === undefined || this.#isCut) {
      client.destroy()
      return
    }
    const backend = connect({ port: portOf(address), host: '127.0.0.1', noDelay: true })
    this.#forward(client, backend, 'toBackend')
    this.#forward(backend, client, 'toClient')
  }

  #forward(source: Socket, destination: Socket, direction: Direction): void {
    this.#sockets.add(source)
    deferWriteErrors(source)
    source.on('error', () => destination.destroy()).on('close', () => this.#sockets.delete(source))
    const stream = this.through(direction, destination)
    if (stream) source.pipe(stream).pipe(destination)
    else source.pipe(destination)
  }
}

type WriteCallback = (error?: Error | null) => void

/**
 * Lets a socket read its pending input before a failed write destroys it. Otherwise, a write to a peer that has
 * just closed would discard that peer's last messages.
 */
function deferWriteErrors(socket: Socket): void {
  const write = socket._write.bind(socket)
  const writev = socket._writev?.bind(socket)
  const finish = (done: WriteCallback, error?: Error | null): void => {
    // The event loop polls for input between the two immediates
    if (error) setImmediate(() => setImmediate(done, error))
    else done()
  }
  socket._write = (chunk, encoding, done) => write(chunk, encoding, (error) => finish(done, error))
  if (writev) socket._writev = (chunks, done) => writev(chunks, (error) => finish(done, error))
}

/** Creates a stream for {@link Forwarder.through} that replaces each chunk. A promise delays later chunks, too. */
export function mapChunks(map: (chunk: Buffer) => Buffer | Promise<Buffer>): Transform {
  return new Transform({
    transform(chunk: Buffer, _encoding, done) {
      Promise.resolve(map(chunk)).then((mapped) => done(null, mapped), done)
    },
  })
}
