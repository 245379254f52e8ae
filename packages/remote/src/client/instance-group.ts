import { ServiceNotAvailable } from '../common/errors.ts'
import { limited } from '../common/waiting.ts'
import { outsideCalls } from '../interface/call-context.ts'
import { isInterrupted } from '../session/interruption.ts'
import type { Channel } from './channel.ts'
import type { ClientHook, Instances } from './instances.ts'
import { type Balance, choose, measure } from './load-balancing.ts'
import type { Found } from './locator.ts'
import type { Outbox } from './outbox.ts'

/** So many milliseconds a call waits for a nameserver that may know somebody better. */
const PATIENCE = 2500
/** So long an instance may take to answer while others are there. */
const PING = 5000
/** Milliseconds between two lookups while calls wait for an instance, and while an instance is failing. */
const [WHILE_WAITING, WHILE_FAILING] = [200, 1000]

interface Located {
  channels: Channel[]
  /** The addresses of all who provide it, of whom there may be more. */
  endpoints: ReadonlySet<string>
  at: number
}

/** What an {@link InstanceGroup} is made of. */
export interface InstanceGroupOptions {
  /** Ways to those who provide the interface now. */
  find: () => Promise<Found>
  balance: Balance | undefined
  hooks: readonly ClientHook[]
  outbox: Outbox
  /** So many milliseconds what was found is used. */
  cache: number | undefined
  uri: () => string
}

/**
 * The instances of an interface, as a nameserver reported them last. An instance that does not answer gets no calls while others answer, until a
 * nameserver reports a new one there. If no other instance is known, the nameserver is asked before the call: a service that ended properly is not
 * reconnected, and one that crashed stays listed until its lease ends.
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

  /** Whether an instance is no longer listed, and another one is. If not, it looks again soon. */
  isReplaced(channel: Channel): boolean {
    this.#refreshAfter(WHILE_WAITING)
    return !this.#located.endpoints.has(channel.endpoint) && this.hasOthers(channel)
  }

  #refreshAfter(age: number): void {
    if (performance.now() - this.#located.at <= age) return
    this.#located.at = performance.now()
    this.refresh().catch(() => undefined)
  }

  /** What is known goes on being used when no nameserver answers. */
  pick(tried: ReadonlySet<Channel>): Channel | null | Promise<Channel | null> {
    const { channels } = this.#located
    const left = tried.size > 0 ? channels.filter((each) => !tried.has(each)) : channels
    // Others may have come in the place of those that do not answer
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

  /** Asks who is there now. When nobody answers soon, what is known has to do. */
  async #ask(): Promise<void> {
    await limited(this.refresh(), PATIENCE, undefined).catch(() => undefined)
  }

  /** Whether a service is still one of them; so it is taken to be when no nameserver answers. */
  async knows(channel: Channel): Promise<boolean> {
    await this.#ask()
    return this.#located.endpoints.has(channel.endpoint)
  }

  /**
   * Whom calls go to: one instance, when the interface has sessions. Who answers says whether it has; rejects when nobody does.
   *
   * @param patience - So many milliseconds the last one may take.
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
        // The instance was shutting down: its successor may be anywhere
        if (isInterrupted(error)) tried.delete(channel)
      }
    }
  }
}

/** The service that has our session: another one only when that cannot come back. */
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

  /** Who has ended, or was restarted elsewhere, has no session for us any more. */
  async #next(): Promise<Channel> {
    const before = this.#channel
    const isThere = await this.#group.knows(before)
    if (isThere && !before.isIdle) return before
    const found = await this.#group.pick(new Set([before]))
    if (found && this.#channel === before) this.#channel = found
    return this.#channel
  }
}
