import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import { netOptionsOf } from './addresses.ts'
import type { Setup } from './scope.ts'
import { type Unit, UnitReader } from './units.ts'

const SOCKET_OPTIONS = { allowHalfOpen: true, noDelay: true }

export interface RelayOptions {
  readonly setup: Setup
  readonly address: string
  readonly target: string
  /** Where the first connection is held. */
  readonly step: string
  /** Called at that step. Its direction, including the end of the stream, continues when the promise resolves. */
  readonly hold: () => Promise<void>
  /** The first connection, and later ones, are forwarded when these promises resolve. */
  readonly admission: { first: Promise<void>; later: Promise<void> }
}

/** Forwards connections unchanged, and holds the first one at a step. */
export class Relay {
  readonly address: string
  readonly target: string
  sawRejection = false
  firstHadMessages = false
  firstHasEnded = false
  /** After a failed write, Node discards what it has not read. */
  hasLostInput = false
  readonly #options: RelayOptions
  readonly #listener = createServer(SOCKET_OPTIONS, (near) => void this.#accept(near))
  readonly #sockets: Socket[] = []

  constructor(options: RelayOptions) {
    this.#options = options
    this.address = options.address
    this.target = options.target
  }

  /** Whether libzmq has closed all connections, and so has queued all that it will ever receive from them. */
  get isDrained(): boolean {
    return this.#sockets.every((each) => each.destroyed)
  }

  async listen(): Promise<void> {
    await once(this.#listener.listen(netOptionsOf(this.address)), 'listening')
  }

  cut(how: 'destroy' | 'resetAndDestroy'): void {
    for (const each of this.#sockets) if (!each.destroyed) each[how]()
  }

  /** Stops listening, and ends the stream to each peer. */
  close(): void {
    this.#listener.close()
    for (const each of this.#sockets) each.end()
  }

  async #accept(near: Socket): Promise<void> {
    const isFirst = this.#sockets.length === 0
    this.#track(near)
    await this.#options.admission[isFirst ? 'first' : 'later']
    if (!this.#listener.listening) return void near.end().resume()
    const far = this.#track(connect({ ...netOptionsOf(this.target), ...SOCKET_OPTIONS }))
    const [client, server] = this.#options.setup.link === 'binds' ? [near, far] : [far, near]
    const step = isFirst ? this.#options.step : null
    this.#forward(client, server, { sender: 'c', step })
    this.#forward(server, client, { sender: 's', step })
  }

  #track(socket: Socket): Socket {
    this.#sockets.push(socket)
    return socket.on('error', ({ syscall }: NodeJS.ErrnoException) => {
      this.hasLostInput ||= syscall === 'write'
    })
  }

  #forward(from: Socket, to: Socket, { sender, step }: { sender: string; step: string | null }): void {
    const reader = new UnitReader(this.#options.setup)
    const [heldSender, heldUnit, offset] = step?.split('.') ?? []
    let bytes = Buffer.alloc(0)
    let passed = 0
    let stop = Number.POSITIVE_INFINITY
    let queue: Promise<unknown> = Promise.resolve()
    const enqueue = (action: () => unknown): void => {
      queue = queue.then(action)
    }
    const passUpTo = (end: number): void => {
      const part = bytes.subarray(passed, end)
      passed = end
      enqueue(() => to.writable && to.write(part))
    }
    const end = (): void => {
      this.firstHasEnded ||= step !== null
      enqueue(() => to.end())
    }
    from.on('data', (chunk: Buffer) => {
      bytes = Buffer.concat([bytes, chunk])
      for (const unit of reader.read(bytes)) {
        this.#note(unit, step)
        if (sender === heldSender && unit.name === heldUnit) stop = unit.start + Number(offset)
      }
      if (stop < bytes.length) {
        passUpTo(stop)
        stop = Number.POSITIVE_INFINITY
        enqueue(this.#options.hold)
      }
      passUpTo(bytes.length)
    })
    from.on('end', end).on('close', end)
    if (from.destroyed || from.readableEnded) end()
  }

  #note({ name, body }: Unit, step: string | null): void {
    this.sawRejection ||= name === 'ERROR' && body.includes('400')
    this.firstHadMessages ||= step !== null && name.startsWith('frame')
  }
}
