import assert from 'node:assert/strict'
import {
  Certificate,
  Context,
  type CurveServerOptions,
  curveClient,
  curveServer,
  Pull,
  Push,
  type Socket,
} from '../../src/index.ts'
import { queueUnlessRejected } from '../helpers/refusal.ts'
import { until } from '../helpers/until.ts'

/** Less than libzmq's 30 s for a handshake, after which every refused client would retry. */
const DEADLINE_MS = 20_000

export const service: Certificate = Certificate.generate()
export const ada: Certificate = Certificate.generate()
export const guest: Certificate = Certificate.generate()

/** A context for CURVE servers and clients, and the warnings of the process while it is open. */
export class Scene {
  readonly context: Context = new Context()
  readonly warnings: Error[] = []
  /** Keeps the sockets referenced, because they would otherwise be garbage-collected and closed. */
  readonly #sockets: Socket[] = []
  readonly #listeners = process.listeners('warning')

  constructor() {
    process.removeAllListeners('warning')
    process.on('warning', (warning) => this.warnings.push(warning))
  }

  pull(options: object = {}): Pull {
    return this.#keep(new Pull({ context: this.context, linger: 0, ...options }))
  }

  push(options: object = {}): Push {
    return this.#keep(new Push({ context: this.context, linger: 0, reconnectInterval: 10, ...options }))
  }

  #keep<Kept extends Socket>(socket: Kept): Kept {
    this.#sockets.push(socket)
    return socket
  }

  /** Binds a server of `curveServer`. */
  async serve(settings: Omit<CurveServerOptions, 'certificate'>, options: object = {}) {
    const server = this.pull(options)
    const authenticator = curveServer(server, { certificate: service, ...settings })
    return { server, authenticator, address: await server.bind('tcp://127.0.0.1:*') }
  }

  /** Connects a client, which queues the message `hello`. */
  connect(address: string, certificate: Certificate): Push {
    const client = this.push()
    curveClient(client, { serverKey: service.publicKey, certificate })
    return greet(client, address)
  }

  /** Waits for a warning, and returns it. */
  async warning(pattern: RegExp): Promise<Error | undefined> {
    const find = () => this.warnings.find(({ message }) => pattern.test(message))
    await until(() => find() !== undefined)
    return find()
  }

  /** The messages of the warnings that this thread has emitted so far. */
  async messages(): Promise<string[]> {
    await new Promise(setImmediate)
    return this.warnings.map(({ message }) => message)
  }

  close(): void {
    this.context.close()
    process.removeAllListeners('warning')
    for (const each of this.#listeners) process.on('warning', each)
  }
}

/** Connects a client whose events are kept, and queues the message `hello`. */
export function greet(client: Push, address: string): Push {
  client.events
  client.connect(address)
  queueUnlessRejected(client, 'hello')
  return client
}

/** Waits until a client has been accepted (200) or rejected, and returns the status. */
export async function statusAt({ events }: Socket): Promise<number> {
  for (;;) {
    const event = await events.receive({ timeout: DEADLINE_MS })
    if (event.type === 'handshake') return 200
    if (event.type === 'handshake:error:auth') return event.error.status
  }
}

/** Asserts that the message of {@link greet} arrives. */
export async function assertGreeted(server: Pull): Promise<void> {
  assert.equal(String(await server.receive({ timeout: DEADLINE_MS })), 'hello')
}
