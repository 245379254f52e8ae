import { Context, Pull, Push } from '../../../src/index.ts'
import { freePort } from '../../helpers/port.ts'
import { MECHANISMS } from '../../security/authentication.ts'
import type { Api } from './apis.ts'

/** More handshakes than a waiting client needs to reach the authenticator. */
const SETTLING_ROUNDS = 8

interface Pair {
  readonly name: string
  readonly verb: 'bind' | 'connect'
  readonly address: string
  readonly server: Pull
  readonly clientOptions: object
}

async function freshAddress(): Promise<string> {
  return `tcp://127.0.0.1:${await freePort('tcp')}`
}

/** A server for each mechanism and direction. All keep their clients waiting while there is no authenticator. */
export class Scene {
  readonly context = new Context()
  readonly #pairs: Pair[] = []
  readonly #sockets: (Pull | Push)[] = []
  readonly #verdicts: Promise<[name: string, verdict: string]>[] = []
  #probeAddress = ''

  async openServers(): Promise<void> {
    this.#probeAddress = await freshAddress()
    for (const [mechanism, createOptions] of Object.entries(MECHANISMS))
      for (const verb of ['bind', 'connect'] as const) {
        const [name, { server, client }] = [`${mechanism} ${verb}`, createOptions()]
        // A PLAIN server needs an authenticator even without the option
        const zap = { zapDomain: name, zapEnforceDomain: mechanism !== 'PLAIN' }
        const socket = this.#open(Pull, { ...zap, ...server })
        this.#pairs.push({ name, verb, address: await freshAddress(), server: socket, clientOptions: client })
      }
  }

  serverOf(name: string): Pull {
    const pair = this.#pairs.find((each) => each.name === name)
    if (!pair) throw new Error(`There is no server ${name}`)
    return pair.server
  }

  attachServers(api: Api): void {
    for (const { server, verb, address } of this.#pairs) api.attach(server, verb, address)
  }

  /** Starts clients that have valid credentials, and retry every millisecond. Those that connect queue a message. */
  startClients(): void {
    for (const { name, verb, address, clientOptions } of this.#pairs) {
      const client = this.#open(Push, clientOptions)
      this.#verdicts.push(
        new Promise((resolve) => {
          client.events.on('handshake', () => resolve([name, 'accepted']))
          client.events.on('handshake:error:auth', ({ error }) => resolve([name, `status ${error.status}`]))
        }),
      )
      if (verb === 'bind') client.connect(address)
      else client.bindSync(address)
      client.trySend('hello')
    }
    this.#sendProbe()
  }

  /**
   * Lets the waiting clients reach the authenticator, without yielding and without a blocking call of czmq. It
   * waits for probes that need the same threads and timers, but whose server is too new to be held.
   */
  settle(): void {
    const server = this.#open(Pull, { zapDomain: 'probes' })
    server.bindSync(this.#probeAddress)
    const pause = new Int32Array(new SharedArrayBuffer(4))
    for (let round = 0; round < SETTLING_ROUNDS; round++) {
      if (round > 0) this.#sendProbe()
      while (!server.tryReceive()) Atomics.wait(pause, 0, 0, 1)
    }
  }

  /** Resolves to the result of each client's first finished handshake, by the name of its server. */
  async finish(): Promise<Record<string, string>> {
    const verdicts = Object.fromEntries(await Promise.all(this.#verdicts))
    for (const socket of this.#sockets) socket.close()
    this.context.close()
    return verdicts
  }

  #sendProbe(): void {
    const probe = this.#open(Push, {})
    probe.connect(this.#probeAddress)
    probe.trySend('probe')
  }

  #open<Socket extends Pull | Push>(Class: new (options: object) => Socket, options: object): Socket {
    const socket = new Class({ context: this.context, linger: 0, reconnectInterval: 1, ...options })
    this.#sockets.push(socket)
    return socket
  }
}
