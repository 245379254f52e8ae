import { ServiceNotAvailable } from '../common/errors.ts'
import { limited } from '../common/waiting.ts'
import { outsideCalls } from '../interface/call-context.ts'
import { isInterrupted } from '../session/interruption.ts'
import type { Channel } from './channel.ts'
import type { ClientHook, Instances } from './instances.ts'
import { type Balance, choose, measure } from './load-balancing.ts'
import type { Found } from './locator.ts'
import type { Outbox } from './outbox.ts'

/** How long a call waits for a nameserver that may know a better instance. */
const PATIENCE = 2500
/** How long an instance may take to reply to a ping if there are other instances. */
const PING = 5000
/** The intervals between lookups while calls wait for an instance, and while an instance is failing. */
const [WHILE_WAITING, WHILE_FAILING] = [200, 1000]

interface Located {
  channels: Channel[]
  /** The addresses of all instances, including those without a channel. */
  endpoints: ReadonlySet<string>
  at: number
}

/** The options of an {@link InstanceGroup}. */
export interface InstanceGroupOptions {
  /** Looks up the services that currently provide the interface. */
  find: () => Promise<Found>
  balance: Balance | undefined
  hooks: readonly ClientHook[]
  outbox: Outbox
  /** How many milliseconds the result of a lookup is cached. */
  cache: number | undefined
  uri: () => string
}

/**
 * The instances of an interface, as a nameserver last reported them. An instance that does not respond gets
 * no calls while others respond, until a nameserver reports a new daemon at its address.
 *
 * If no other instance is known, the nameserver is asked before the call. That is necessary because a service
 * that shut down gracefully is not reconnected, and one that crashed stays listed until its lease ends.
 */
export class InstanceGroup implements Instances {
  readonly hooks: readonly ClientHook[]
  readonly outbox: Outbox
  readonly label = '(located)'
  readonly several = true
  readonly #find: () => Promise<Found>
  readonly #balance: Balance
  readonly #cache: number
  readonly #uri: () => string
  #located: Located = { channels: [], endpoints: new Set(), at: Number.NEGATIVE_INFINITY }
  #refreshing: Promise<void> | null = null

  constructor({ find, balance = 'leastPending', hooks, outbox, cache = 5000, uri }: InstanceGroupOptions) {
    this.#find = find
    this.#balance = balance
    this.hooks = hooks
    this.outbox = outbox
    this.#cache = cache
    this.#uri = uri
  }

  get uri(): string {
    return this.#uri()
  }

  refresh(): Promise<void> {
    this.#refreshing ??= outsideCalls(() => this.#refresh()).finally(() => {
      this.#refreshing = null
    })
    return this.#refreshing
  }

  async #refresh(): Promise<void> {
    const { channels, endpoints } = await this.#find()
    if (this.#balance === 'latency') void measure(channels)
    this.#located = { channels, endpoints, at: performance.now() }
  }

  hasOthers(channel: Channel): boolean {
    return this.#located.channels.some((each) => each !== channel && !each.failing)
  }

  findsOthers(channel: Channel): boolean {
    if (this.hasOthers(channel)) return true
    this.#refreshAfter(WHILE_WAITING)
    return false
  }

  /**
   * Whether an instance is no longer listed, and another one is. Also refreshes the list in the background.
   */
  isReplaced(channel: Channel): boolean {
    this.#refreshAfter(WHILE_WAITING)
    return !this.#located.endpoints.has(channel.endpoint) && this.hasOthers(channel)
  }

  #refreshAfter(age: number): void {
    if (performance.now() - this.#located.at <= age) return
    this.#located.at = performance.now()
    this.refresh().catch(() => undefined)
  }

  /** Chooses the channel for a call. If no nameserver responds, it uses the last known instances. */
  pick(tried: ReadonlySet<Channel>): Channel | null | Promise<Channel | null> {
    const { channels } = this.#located
    const left = tried.size > 0 ? channels.filter((each) => !tried.has(each)) : channels
    // New instances may have replaced the failing ones
    if (left.every((each) => each.failing)) return this.#pickAnew(tried)
    this.#refreshAfter(left.some((each) => each.failing) ? Math.min(WHILE_FAILING, this.#cache) : this.#cache)
    return choose(left, this.#balance)
  }

  async #pickAnew(tried: ReadonlySet<Channel>): Promise<Channel | null> {
    await this.#ask()
    const { channels } = this.#located
    return choose(
      channels.filter((each) => !tried.has(each)),
      this.#balance,
    )
  }

  /** Refreshes the instances. If no nameserver responds soon, it keeps the known ones. */
  async #ask(): Promise<void> {
    await limited(this.refresh(), PATIENCE, undefined).catch(() => undefined)
  }

  /** Whether a service is still listed. If no nameserver responds, the last known list applies. */
  async knows(channel: Channel): Promise<boolean> {
    await this.#ask()
    return this.#located.endpoints.has(channel.endpoint)
  }

  /**
   * Resolves to the instances that calls go to: a single one if the interface has sessions, otherwise the
   * whole group. The first instance that responds reports whether it has sessions. Rejects if none responds.
   *
   * @param patience - How many milliseconds the last instance may take.
   */
  async instancesFor(name: string, patience: number): Promise<Instances> {
    const tried = new Set<Channel>()
    let problem: unknown = new ServiceNotAvailable(`No service provides ${name} at present`)
    for (;;) {
      const channel = await this.pick(tried)
      if (!channel || tried.has(channel)) throw problem
      tried.add(channel)
      try {
        const timeout = this.hasOthers(channel) ? Math.min(PING, patience) : patience
        await channel.link.ping(timeout, { hurried: () => this.findsOthers(channel) })
        return channel.meta(name)?.session ? new Sticky(this, channel) : this
      } catch (error) {
        problem = error
        // The instance was shutting down, and its successor may have the same address
        if (isInterrupted(error)) tried.delete(channel)
      }
    }
  }
}

/** The instance that holds our session. Another one is chosen only if this one cannot recover. */
class Sticky implements Instances {
  readonly several = false
  readonly inSession = true
  readonly #group: InstanceGroup
  #channel: Channel

  constructor(group: InstanceGroup, channel: Channel) {
    this.#group = group
    this.#channel = channel
  }

  get hooks(): readonly ClientHook[] {
    return this.#group.hooks
  }

  get outbox(): Outbox {
    return this.#group.outbox
  }

  findsOthers(channel: Channel): boolean {
    return this.#group.isReplaced(channel)
  }

  get label(): string {
    return `at ${this.#channel.endpoint}`
  }

  get uri(): string {
    return this.#group.uri
  }

  pick(tried: ReadonlySet<Channel>): Channel | null | Promise<Channel> {
    if (tried.size > 0) return null
    return this.#channel.failing ? this.#next() : this.#channel
  }

  /** Chooses another instance if the current one has shut down or moved, because our session is lost then. */
  async #next(): Promise<Channel> {
    const before = this.#channel
    const isThere = await this.#group.knows(before)
    if (isThere && !before.isIdle) return before
    const found = await this.#group.pick(new Set([before]))
    if (found && this.#channel === before) this.#channel = found
    return this.#channel
  }
}
