import { Gossip } from '../../src/index.ts'
import { Forwarder } from '../helpers/forwarder.ts'
import { until } from '../helpers/until.ts'

/** A gossip node, and what it has delivered. */
export class Node {
  readonly gossip: Gossip = new Gossip()
  readonly values = new Map<string, string>()
  /** Each update as `key=value`. */
  readonly updates: string[] = []

  constructor() {
    void this.#read()
  }

  async #read(): Promise<void> {
    for await (const { key, value } of this.gossip) {
      this.values.set(key, value)
      this.updates.push(`${key}=${value}`)
    }
  }
}

/** The nodes of a test, and the forwarders through which the test can break their connections. */
export class GossipNetwork {
  readonly #nodes: Node[] = []
  readonly #links: Forwarder[] = []
  #lastMarker = 0

  add(): Node {
    const node = new Node()
    this.#nodes.push(node)
    return node
  }

  /** Starts a forwarder to `endpoint`. Returns the forwarder and the endpoint on which it listens. */
  async forward(endpoint: string): Promise<[Forwarder, string]> {
    const link = new Forwarder(endpoint)
    this.#links.push(link)
    return [link, await link.start()]
  }

  async link(client: Node, endpoint: string): Promise<Forwarder> {
    const [link, address] = await this.forward(endpoint)
    client.gossip.connect(address)
    return link
  }

  /**
   * Waits until everything that the nodes have published has arrived. Each node publishes a marker key, which
   * reaches the other nodes after that node's earlier messages.
   */
  async flush(...nodes: Node[]): Promise<void> {
    for (const { gossip } of nodes) {
      const key = `marker ${++this.#lastMarker}`
      gossip.publish(key, '')
      await until(() => nodes.every(({ values }) => values.has(key)))
    }
  }

  close(): void {
    for (const each of this.#nodes) each.gossip.close()
    for (const each of this.#links) each.close()
  }
}

/** Waits until all nodes have this value. */
export function untilAllHave(nodes: Node[], key: string, value: string): Promise<void> {
  return until(() => nodes.every(({ values }) => values.get(key) === value), {
    description: `${key}=${value}`,
  })
}

/** Returns the values that a node has delivered for a key. */
export function historyOf({ updates }: Node, key: string): string[] {
  return updates.filter((each) => each.startsWith(`${key}=`)).map((each) => each.slice(key.length + 1))
}
