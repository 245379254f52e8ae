import { until } from '../../../../../test/helpers/until.ts'
import {
  Context,
  NAMESERVER,
  Nameserver,
  type NameserverApi,
  type Remote,
  type Store,
} from '../../../src/index.ts'
import { LONG_TIMEOUTS } from '../../helpers/fixtures.ts'

/** The configuration of a {@link Cluster}. */
export interface Setup {
  store: 'memory' | 'journal' | 'etcd'
  size: number
  openStore: (index: number) => Promise<Store>
}

interface Member {
  server: Nameserver
  com: Context
  api: Remote<NameserverApi>
}

/** Nameservers that replicate or share an etcd, and that can be stopped and started. */
export class Cluster {
  readonly addresses: readonly string[]
  readonly #setup: Setup
  readonly #members = new Map<number, Member>()

  constructor(setup: Setup, addresses: readonly string[]) {
    this.#setup = setup
    this.addresses = addresses
  }

  get running(): number[] {
    return [...this.#members.keys()].sort()
  }

  get stopped(): number[] {
    return [...this.addresses.keys()].filter((index) => !this.#members.has(index))
  }

  api(index: number): Remote<NameserverApi> {
    return (this.#members.get(index) as Member).api
  }

  async start(index: number): Promise<void> {
    const address = this.addresses[index] as string
    const server = await Nameserver.start({
      address,
      grace: 200,
      heartbeat: { timeout: 60_000 },
      store: await this.#setup.openStore(index),
      peers: this.#setup.store === 'etcd' ? [] : this.addresses.filter((each) => each !== address),
    })
    const com = new Context(LONG_TIMEOUTS)
    this.#members.set(index, { server, com, api: com.connect(address, NAMESERVER) })
  }

  /** Waits until these nameservers replicate from all others that are running. */
  waitForPeers(indexes = this.running): Promise<void> {
    const expected = this.#setup.store === 'etcd' ? 0 : this.#members.size - 1
    return until(() => indexes.every((index) => this.#members.get(index)?.server.peers.heard === expected))
  }

  async stop(index: number): Promise<void> {
    const { server, com } = this.#members.get(index) as Member
    this.#members.delete(index)
    await com.close()
    await server.close()
  }

  async close(): Promise<void> {
    await Promise.all(this.running.map((index) => this.stop(index)))
  }
}
