import { connect, type Socket } from 'node:net'

/** The longest time for which a server may keep a connection that its client has closed. */
const DEADLINE_MS = 90_000

/** A raw TCP or IPC connection to a ZeroMQ socket, over which any bytes can be written. */
export class Peer {
  readonly #socket: Socket
  readonly #closed: Promise<void>
  readonly #isTcp: boolean
  #received: Buffer = Buffer.alloc(0)
  #wake: () => void = () => {}
  #isClosed = false
  #written = 0
  /** The maximum number of bytes to write. The rest is dropped, and the connection is closed. */
  limit: number = Number.POSITIVE_INFINITY
  /** Milliseconds to wait for a reply. It is short, because a server does not reply to most invalid input. */
  patience = 250
  /** Modifies the bytes to write. `at` is the number of bytes written before. */
  spoil: (bytes: Buffer, at: number) => Buffer = (bytes) => bytes

  /** @param address - A ZeroMQ endpoint, such as `tcp://127.0.0.1:5555` or `ipc:///tmp/socket`. */
  constructor(address: string) {
    const [, host = '', port] = /^tcp:\/\/(.*):(\d+)$/.exec(address) ?? []
    this.#isTcp = port !== undefined
    this.#socket = port ? connect(Number(port), host) : connect(address.slice('ipc://'.length))
    this.#socket.setNoDelay(true)
    this.#socket.on('data', (bytes: Buffer) => {
      this.#received = Buffer.concat([this.#received, bytes])
      this.#wake()
    })
    // A server may reset a hostile connection
    this.#socket.on('error', () => {})
    this.#closed = new Promise((resolve) => {
      this.#socket.once('close', () => {
        this.#isClosed = true
        this.#wake()
        resolve()
      })
    })
  }

  /** Everything that the server has sent. */
  get received(): Buffer {
    return this.#received
  }

  get closed(): boolean {
    return this.#isClosed
  }

  write(bytes: Buffer): void {
    const spoilt = this.spoil(bytes, this.#written).subarray(0, Math.max(0, this.limit - this.#written))
    this.#written += bytes.length
    if (this.#socket.writable && spoilt.length > 0) this.#socket.write(spoilt)
    if (this.#written >= this.limit && this.#socket.writable) this.#socket.end()
  }

  /** Waits at most `patience` milliseconds for `size` bytes. Returns whether they have arrived. */
  async has(size: number, patience: number = this.patience): Promise<boolean> {
    const end = performance.now() + patience
    while (this.#received.length < size && !this.#isClosed && performance.now() < end)
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, Math.max(0, end - performance.now()))
        this.#wake = () => {
          clearTimeout(timer)
          resolve()
        }
      })
    return this.#received.length >= size
  }

  /** Closes this side, and waits until the server closes its side. */
  async end(deadline = DEADLINE_MS): Promise<void> {
    this.#socket.end()
    await this.gone(deadline)
  }

  /** Resets the connection. */
  reset(): void {
    if (this.#isTcp) this.#socket.resetAndDestroy()
    else this.#socket.destroy()
  }

  destroy(): void {
    this.#socket.destroy()
  }

  /** Waits until the connection is closed. */
  async gone(deadline = DEADLINE_MS): Promise<void> {
    let timer: NodeJS.Timeout | undefined
    const late = new Promise<never>((_, reject) => {
      timer = setTimeout(
        () => reject(new Error(`the server keeps a connection for ${deadline} ms`)),
        deadline,
      )
    })
    await Promise.race([this.#closed, late]).finally(() => clearTimeout(timer))
  }
}
