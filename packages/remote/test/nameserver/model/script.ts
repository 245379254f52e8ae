// A seeded script of what services, operators and clients do with nameservers. Leases are too long to expire,
// and daemons renew only when a step makes them, so a renewal cannot hide a lost update.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { Random } from '../../../../../test/helpers/random.ts'
import { until } from '../../../../../test/helpers/until.ts'
import { Context, call, Daemon, type NameRecord, type Remote, ServiceNotFound } from '../../../src/index.ts'
import { freeAddress } from '../../helpers/address.ts'
import { LONG_TIMEOUTS } from '../../helpers/fixtures.ts'
import { Cluster, type Setup } from './cluster.ts'
import {
  type Entry,
  FILTERS,
  INTERFACES,
  matchesFilter,
  matchesQuery,
  NAMES,
  normalise,
  type Query,
  TAGS,
  toEntry,
} from './model.ts'
import { Watcher } from './watcher.ts'

const HOUR_MS = 3_600_000
/** A pause after which a proxy's lookup is outdated. */
const IDLE_MS = 300
/** After this time, a call may give up on a lookup and use the known instances. */
const LOOKUP_TIMEOUT_MS = 2000
/** After this time, a starting nameserver may give up on its peers' records. */
const PEER_TIMEOUT_MS = 900

interface Service extends Entry {
  /** The daemon, unless the name was registered by hand or by a service that has crashed. */
  daemon?: Daemon
  /** The tags with which the service has registered. */
  declared: string[]
  isTagged?: boolean
  hasCrashed?: boolean
}

type WhoAmIProxy = Remote<{ who(): string }>

/** Repeats a check until it passes, and throws its last failure otherwise. */
async function eventually(check: () => Promise<void>): Promise<void> {
  let failure: unknown
  const passes = (): Promise<boolean> =>
    check().then(
      () => true,
      (error: unknown) => {
        failure = error
        return false
      },
    )
  await until(passes, { interval: 20 }).catch(() => Promise.reject(failure))
}

function assertRecords(records: NameRecord[], expected: Entry[]): void {
  assert.deepEqual(normalise(records.map(toEntry)), normalise(expected))
}

class Script {
  readonly log: string[] = []
  readonly #random: Random
  readonly #setup: Setup
  readonly #cluster: Cluster
  readonly #com: Context
  readonly #services = new Map<string, Service>()
  readonly #watchers: Watcher[] = []
  readonly #proxies: { query: Query; proxy: WhoAmIProxy }[] = []
  /** The services that a watcher may see disappear, because no nameserver has had them for a while. */
  readonly #forgotten = new Set<Service>()
  /** Whether a stall may have made a nameserver serve calls without its peers' records. */
  #wasStartSlow = false

  constructor(seed: number, setup: Setup, addresses: string[]) {
    this.#random = new Random(seed).fork()
    this.#setup = setup
    this.#cluster = new Cluster(setup, addresses)
    this.#com = new Context({ ...LONG_TIMEOUTS, nameserver: addresses, cache: 100, balance: 'roundRobin' })
  }

  async run(): Promise<void> {
    await Promise.all(this.#cluster.stopped.map((index) => this.#cluster.start(index)))
    await this.#cluster.waitForPeers()
    for (const step of [this.#watch, this.#startDaemon, this.#register, this.#startDaemon, this.#locate])
      await step.call(this)
    const frequent = [
      this.#startDaemon,
      this.#toggle,
      this.#setTags,
      this.#register,
      this.#unregister,
      this.#locate,
      this.#restart,
    ]
    const rare = [this.#closeDaemon, this.#crash, this.#watch, this.#stopOrResume]
    for (let left = 10 + this.#random.below(10); left > 0; left--)
      await this.#pick([...frequent, ...frequent, ...rare])?.call(this)
    await this.#resume()
    await this.#checkQueries()
    await this.#checkProxies()
    await this.#settle()
    assert.deepEqual(
      this.#watchers.flatMap((each) => [...each.problems, ...(this.#wasStartSlow ? [] : each.wronglyGone)]),
      [],
    )
  }

  #pick<Item>(items: readonly Item[]): Item | undefined {
    return items[this.#random.below(items.length)]
  }

  #some(items: readonly string[]): string[] {
    return items.filter(() => this.#random.chance(50))
  }

  #select(matches: (service: Service) => unknown): Service[] {
    return [...this.#services.values()].filter(matches)
  }

  #pickNameserver(): number {
    return this.#pick(this.#cluster.running) as number
  }

  /** Waits until all running nameservers agree with the model: on one name, or on all. */
  #settle(name?: string): Promise<void> {
    const filter = name === undefined ? {} : { prefix: name }
    const expected = this.#select((each) => matchesFilter(each, filter))
    return eventually(async () => {
      for (const index of this.#cluster.running)
        assertRecords(await this.#cluster.api(index).list(filter), expected)
    })
  }

  async #createService(service: string, interfaces: string[]): Promise<Service> {
    const [metadata, data] = [this.#some(TAGS), { number: this.#random.below(100) }]
    await this.#settle(service)
    return { service, address: await freeAddress(), interfaces, metadata, declared: metadata, data }
  }

  /**
   * Starts a daemon under a name that is free, or that is registered for an address where nothing listens.
   */
  async #startDaemon(): Promise<void> {
    const name = this.#pick(NAMES.filter((each) => !this.#services.get(each)?.daemon))
    if (name === undefined) return
    const service = await this.#createService(name, this.#some(INTERFACES))
    const { address, metadata, data, interfaces } = service
    this.log.push(`start ${name} at ${address} with ${interfaces} [${metadata}]`)
    this.#services.set(name, service)
    const options = {
      grace: 200,
      lease: HOUR_MS,
      heartbeat: { timeout: 60_000 },
      nameserver: this.#cluster.addresses,
    }
    service.daemon = await Daemon.start({ ...options, address, service: name, metadata, data })
    for (const each of ['other.who', ...interfaces]) service.daemon.provide(each, { who: () => address })
  }

  async #toggle(): Promise<void> {
    const [service, name] = [
      this.#pick(this.#select((each) => each.daemon)),
      this.#random.pick(...INTERFACES),
    ]
    if (!service?.daemon) return
    const others = service.interfaces.filter((each) => each !== name)
    const isProvided = others.length < service.interfaces.length
    this.log.push(`${isProvided ? 'withdraw' : 'provide'} ${name} at ${service.service}`)
    service.interfaces = isProvided ? others : [...others, name]
    if (isProvided) service.daemon.unprovide(name)
    else service.daemon.provide(name, { who: () => service.address })
  }

  async #setTags(): Promise<void> {
    const [service, tags, index] = [
      this.#pick([...this.#services.values()]),
      this.#some(TAGS),
      this.#pickNameserver(),
    ]
    if (!service) return
    await this.#settle(service.service)
    this.log.push(`tag ${service.service} [${tags}] at nameserver ${index}`)
    Object.assign(service, { metadata: tags, isTagged: true })
    await this.#cluster.api(index).set_metadata(service.service, tags)
  }

  async #closeDaemon(): Promise<void> {
    const service = this.#pick(this.#select((each) => each.daemon))
    if (!service) return
    await this.#settle(service.service)
    this.log.push(`close ${service.service}`)
    this.#services.delete(service.service)
    await service.daemon?.close()
    // Also unregister the name directly. A closing daemon waits only briefly for its nameservers, so the name
    // could stay registered until its lease ends
    await this.#cluster.api(this.#pickNameserver()).unregister(service.service)
  }

  /** Simulates a killed service by registering an address where nothing listens. */
  async #crash(): Promise<void> {
    const name = this.#pick(NAMES.filter((each) => !this.#services.has(each)))
    if (name === undefined) return
    const service = { ...(await this.#createService(name, ['model.dead'])), hasCrashed: true }
    this.#services.set(name, service)
    await this.#sendRegistration(service, { boot: service.address, lease: HOUR_MS })
  }

  /** Registers a name by hand. At the same address, that is a renewal, which keeps the operator's tags. */
  async #register(): Promise<void> {
    const name = this.#pick(NAMES.filter((each) => !this.#services.get(each)?.daemon))
    if (name === undefined) return
    const [old, service] = [this.#services.get(name), await this.#createService(name, ['model.manual'])]
    const isRenewal = this.#random.chance(50) && old !== undefined && !old.hasCrashed
    if (isRenewal) service.address = old.address
    this.#services.set(name, isRenewal && old.isTagged ? old : service)
    await this.#sendRegistration(service, { lease: 24 * HOUR_MS })
  }

  async #sendRegistration(
    { address, interfaces, service, metadata, data }: Service,
    options: object,
  ): Promise<void> {
    const index = this.#pickNameserver()
    this.log.push(`register ${service} at ${address} with ${interfaces} [${metadata}] at nameserver ${index}`)
    await this.#cluster.api(index).register(address, interfaces, service, { metadata, data, ...options })
  }

  async #unregister(): Promise<void> {
    const [service, index] = [this.#pick(this.#select((each) => !each.daemon)), this.#pickNameserver()]
    if (!service) return
    await this.#settle(service.service)
    this.log.push(`unregister ${service.service} at nameserver ${index}`)
    this.#services.delete(service.service)
    assert.equal(await this.#cluster.api(index).unregister(service.service), true)
  }

  async #watch(): Promise<void> {
    const filter = this.#random.pick(...FILTERS)
    this.log.push(`watch ${JSON.stringify(filter)}`)
    const mustStay = ({ service, address }: Entry): boolean => {
      const known = this.#services.get(service)
      return filter.interface === undefined && known?.address === address && !this.#forgotten.has(known)
    }
    this.#watchers.push(new Watcher(this.#com, filter, mustStay))
  }

  #createQuery(): Query {
    const [tags, service] = [[this.#random.pick(...TAGS)], this.#random.pick(...NAMES)]
    const options = this.#random.pick<Query['options']>({}, { tags }, { tags }, { service })
    return { name: this.#random.pick(...INTERFACES), options }
  }

  #findAddresses(query: Query): string[] {
    return this.#select((each) => matchesQuery(each, query)).map((each) => each.address)
  }

  async #locate(): Promise<void> {
    const queries = Array.from({ length: 6 }, () => this.#createQuery())
    const query = queries.find((each) => this.#findAddresses(each).length > 0)
    if (!query) return
    this.log.push(`locate ${JSON.stringify(query)}`)
    await this.#settle()
    this.#proxies.push({ query, proxy: await this.#com.locate<{ who(): string }>(query.name, query.options) })
  }

  async #stopOrResume(): Promise<void> {
    if (this.#cluster.stopped.length > 0) await this.#resume()
    else if (this.#setup.size > 1) await this.#stop(this.#pickNameserver())
  }

  async #restart(): Promise<void> {
    const index = this.#pickNameserver()
    await this.#stop(index)
    await this.#start(index)
  }

  async #resume(): Promise<void> {
    for (const index of this.#cluster.stopped) await this.#start(index)
  }

  async #stop(index: number): Promise<void> {
    await this.#settle()
    this.log.push(`stop nameserver ${index}`)
    await this.#cluster.stop(index)
    if (this.#cluster.running.length > 0 || this.#setup.store !== 'memory') return
    for (const service of this.#services.values()) {
      this.#forgotten.add(service)
      Object.assign(service, { metadata: service.declared, isTagged: false })
      if (!service.daemon) this.#services.delete(service.service)
    }
  }

  async #start(index: number): Promise<void> {
    this.log.push(`start nameserver ${index}`)
    const start = performance.now()
    await this.#cluster.start(index)
    const renewals = this.#select((each) => each.daemon).map((each) => this.#renew(each))
    const synced = this.#cluster.waitForPeers([index]).then(() => {
      this.#wasStartSlow ||= performance.now() - start > PEER_TIMEOUT_MS
    })
    await Promise.all([synced, this.#cluster.waitForPeers(), ...renewals])
  }

  async #renew({ daemon }: Service): Promise<void> {
    daemon?.provide(`other.renewal${this.log.length}`, { who: () => '' })
    await daemon?.registered
  }

  /** Checks lists, filters, tags and watches. */
  async #checkQueries(): Promise<void> {
    await this.#settle()
    await eventually(async () => {
      for (const filter of FILTERS)
        assertRecords(
          await this.#com.list(filter),
          this.#select((each) => matchesFilter(each, filter)),
        )
      for (const tag of TAGS)
        assertRecords(
          await this.#com.yplookup({ all: [tag] }),
          this.#select((each) => each.metadata.includes(tag)),
        )
      for (const { filter, entries } of this.#watchers)
        assert.deepEqual(
          normalise(entries.values()),
          normalise(this.#select((each) => matchesFilter(each, filter))),
        )
    })
  }

  /** Checks the proxies that were located during the script, and some new ones. */
  async #checkProxies(): Promise<void> {
    await sleep(IDLE_MS)
    for (const { query, proxy } of this.#proxies) await this.#checkCalls(query, proxy)
    for (const query of Array.from({ length: 3 }, () => this.#createQuery())) {
      const located = this.#com.locate<{ who(): string }>(query.name, query.options)
      if (this.#findAddresses(query).length > 0) await this.#checkCalls(query, await located)
      else await assert.rejects(located, ServiceNotFound)
    }
  }

  /** Checks that calls reach all matching instances, and no other. */
  async #checkCalls(query: Query, proxy: WhoAmIProxy): Promise<void> {
    const expected = this.#findAddresses(query)
    const unreached = new Set(expected)
    this.log.push(`call ${JSON.stringify(query)}`)
    const start = performance.now()
    await until(async () => {
      const reply =
        expected.length > 0
          ? proxy.who()
          : call(proxy, { timeout: 500 })
              .who()
              .catch(() => null)
      const address = await reply
      if (address === null) return true
      const mayBeOutdated = performance.now() - start > (expected.length > 0 ? LOOKUP_TIMEOUT_MS : 250)
      assert.ok(expected.includes(address) || mayBeOutdated, `${address} does not match`)
      return unreached.delete(address) && unreached.size === 0
    })
  }

  async close(): Promise<void> {
    await Promise.all(this.#watchers.map((each) => each.close()))
    await Promise.all([
      this.#com.close(),
      ...this.#select((each) => each.daemon).map((each) => each.daemon?.close()),
    ])
    await this.#cluster.close()
  }
}

/**
 * Runs the script of a seed. If the nameservers differ from the model, rejects with an error that lists the
 * script's steps.
 */
export async function runScript(seed: number, setup: Setup): Promise<void> {
  const script = new Script(seed, setup, await Promise.all(Array.from({ length: setup.size }, freeAddress)))
  try {
    await script.run()
  } catch (cause) {
    throw new Error(`Seed ${seed}:\n${script.log.join('\n')}\n${String(cause)}`, { cause })
  } finally {
    await script.close()
  }
}
