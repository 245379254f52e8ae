import { Beacon, Pull, Push, zuuid } from 'czmq'
import { decode, encode, MAGIC } from './announcement.ts'
import type { Options } from './command-line.ts'

/** A node that discovers other nodes and exchanges greetings with them. */
export class Node {
  readonly #options: Options
  readonly #beacon: Beacon
  readonly #inbox = new Pull()
  readonly #id: Buffer
  /** A socket for each discovered node, by id. */
  readonly #peers = new Map<string, Push>()
  /** The ids of the nodes whose greeting has arrived. */
  readonly #greeters = new Set<string>()

  constructor(options: Options) {
    this.#options = options
    this.#beacon = new Beacon({ port: options.port, interface: options.interface, group: options.group })
    using uuid = zuuid.new()
    this.#id = zuuid.data(uuid)
  }

  /**
   * Runs until this node has discovered enough peers and received their greetings. A greeting proves that its
   * sender has discovered this node, which can therefore stop announcing.
   *
   * @returns Whether that happened before the timeout.
   */
  async run(): Promise<boolean> {
    const endpoint = await this.#inbox.bind(`tcp://${this.#beacon.hostname}:*`)
    const port = Number(endpoint.slice(endpoint.lastIndexOf(':') + 1))
    this.#beacon.noEcho = true
    this.#beacon.subscribe(MAGIC)
    this.#beacon.publish(encode({ id: this.#id, port }), { interval: 100 })
    const timer = setTimeout(() => this.#close(), this.#options.patience)
    await Promise.all([this.#discoverPeers(), this.#receiveGreetings()])
    clearTimeout(timer)
    return this.#isDone
  }

  async #discoverPeers(): Promise<void> {
    for await (const { address, data } of this.#beacon) {
      const found = decode(data)
      if (found) await this.#greet(found.id.toString('hex'), `tcp://${address}:${found.port}`)
      if (this.#isDone) this.#close()
    }
  }

  /** Greets a node, unless it is already known. */
  async #greet(id: string, endpoint: string): Promise<void> {
    if (this.#peers.has(id)) return
    this.#log(`found a node at ${endpoint}`)
    // The node may leave before it is greeted, and must not keep this process waiting
    const peer = new Push({ linger: 5000 })
    this.#peers.set(id, peer)
    peer.connect(endpoint)
    await peer.send([this.#id, this.#options.name])
  }

  async #receiveGreetings(): Promise<void> {
    for await (const [id, name] of this.#inbox) {
      this.#greeters.add(String(id?.toString('hex')))
      this.#log(`${name} says hello`)
      if (this.#isDone) this.#close()
    }
  }

  get #isDone(): boolean {
    const { peers } = this.#options
    return this.#peers.size >= peers && this.#greeters.size >= peers
  }

  /** Closes all sockets. Queued greetings are still delivered before the process exits. */
  #close(): void {
    this.#beacon.close()
    this.#inbox.close()
    for (const peer of this.#peers.values()) peer.close()
  }

  #log(text: string): void {
    console.log(`${this.#options.name}: ${text}`)
  }
}
