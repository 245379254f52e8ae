import { randomUUID } from 'node:crypto'
import * as czmq from '../../../src/index.ts'
import { Random } from '../../helpers/random.ts'
import { Ledger } from './ledger.ts'

/** czmq, or zeromq.js with czmq's types. */
export type Library = typeof czmq

/** A socket of any class. A script uses only the methods that its class has. */
export type AnySocket = czmq.Socket & czmq.Readable & czmq.Writable

type SocketClass = new (options: object) => AnySocket

/** The state of one run of a script. The same seed gives the same choices. */
export class Script {
  readonly random: Random
  readonly ledger = new Ledger()
  readonly library: Library
  /** What the script has done, for the report of a failure. */
  readonly log: string[] = []
  /** Rejects when a background task fails. */
  readonly failure: Promise<never>
  #fail: (error: unknown) => void = () => undefined
  readonly #sockets: { readonly closed: boolean; close(): unknown }[] = []
  readonly #tasks: Promise<void>[] = []
  #hasEnded = false

  constructor(seed: number, library: Library = czmq) {
    this.random = new Random(seed)
    this.library = library
    this.failure = new Promise((_, reject) => {
      this.#fail = reject
    })
  }

  get isCzmq(): boolean {
    return this.library === czmq
  }

  /** Creates a socket, which is closed at the end of the script. */
  open(type: string, options: object = {}): AnySocket {
    this.log.push(`new ${type}(${JSON.stringify(options)})`)
    const Class = Reflect.get(this.library, type) as SocketClass
    return this.closeAtEnd(new Class({ linger: 0, ...options }))
  }

  closeAtEnd<Socket extends { readonly closed: boolean; close(): unknown }>(socket: Socket): Socket {
    this.#sockets.push(socket)
    return socket
  }

  /** Binds a socket to an unused address, and resolves to that address. */
  async bind(socket: czmq.Socket, transport: 'tcp' | 'inproc'): Promise<string> {
    await socket.bind(transport === 'tcp' ? 'tcp://127.0.0.1:*' : `inproc://${randomUUID()}`)
    this.log.push(`bound over ${transport}`)
    return String(socket.lastEndpoint)
  }

  /** Runs a task in the background. If the task rejects before {@link end} is called, the script fails. */
  start(task: Promise<unknown>): void {
    const report = (error: unknown): void => {
      if (!this.#hasEnded) this.#fail(error)
    }
    this.#tasks.push(task.then(() => undefined, report))
  }

  /** Closes all sockets, and waits for the background tasks. Closing the sockets must end every task. */
  async end(): Promise<void> {
    this.#hasEnded = true
    for (const each of this.#sockets) if (!each.closed) each.close()
    await Promise.all(this.#tasks)
  }
}

/** Returns undefined if a call has only timed out or was aborted; otherwise throws the error again. */
export function ignoreTimeoutOrAbort(error: unknown): undefined {
  const { code, name } = error as { code?: unknown; name?: unknown }
  if (code !== 'EAGAIN' && name !== 'AbortError') throw error
}

/** Returns the options of a call: often none, and otherwise a short timeout or an early abort. */
export function pickWaitOptions(random: Random): czmq.WaitOptions {
  if (random.chance(60)) return {}
  if (random.chance(50)) return { timeout: random.pick(0, 1, 3) }
  const controller = new AbortController()
  random.pick<(abort: () => void) => unknown>(queueMicrotask, setImmediate)(() => controller.abort())
  return { signal: controller.signal }
}
