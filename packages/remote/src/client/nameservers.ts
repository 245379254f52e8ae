import { ConfigurationError, ServiceNotAvailable } from '../common/errors.ts'
import { outsideCalls } from '../interface/call-context.ts'
import type { NameserverApi } from '../services/nameserver-api.ts'
import { type DiscoveryOptions, discoverNameserver, type VerifyNameserver } from '../transport/discovery.ts'
import { call } from './proxy.ts'
import type { Remote } from './remote-types.ts'

/**
 * Matches the addresses that are resolved by discovery in the local network: `lan`, and `lan#<key>` for the
 * nameserver with that key.
 */
const LAN_PATTERN = /^lan(?:#(.{40}))?$/s

/** The options of {@link Nameservers}. */
export interface NameserversOptions {
  addresses: readonly string[]
  connect: (address: string, elsewhere: boolean) => Remote<NameserverApi>
  /** How many milliseconds to wait for a reply. */
  timeout: number
  /** Whether the connection to an address was lost, or its daemon has shut down. */
  isLost: (address: string) => boolean
  discovery: DiscoveryOptions
  verify: VerifyNameserver
}

/** The nameservers of a client. The one that replied last is asked first. */
export class Nameservers {
  readonly #options: NameserversOptions
  #addresses: readonly string[]
  /** The result of discovery for each `lan` address, kept until that nameserver fails. */
  readonly #discoveries = new Map<string, Promise<string>>()
  readonly #discoveredAddresses = new Map<string, string>()
  /** Aborts the discovery of nameservers. It is created on first use. */
  #discoveryAbort: AbortController | undefined
  #isClosed = false

  constructor(options: NameserversOptions) {
    this.#options = options
    this.#addresses = options.addresses
  }

  /**
   * The nameservers' addresses in order of preference, without those that have yet to be discovered. Throws
   * if there is no nameserver, or if the first nameserver has not been discovered yet.
   */
  get knownAddresses(): [first: string, ...others: string[]] {
    if (this.#addresses.length === 0) throw new ConfigurationError('The context has no nameserver')
    const [first, ...others] = this.resolvedAddresses
    if (first === undefined || LAN_PATTERN.test(first))
      throw new ConfigurationError('The nameserver has not been discovered yet. Look up a name first')
    return [first, ...others.filter((each) => !LAN_PATTERN.test(each))]
  }

  /** Whether the connections to all nameservers were lost. */
  get areAllLost(): boolean {
    return this.#addresses.every((each) => this.#isLost(each))
  }

  /** The configured addresses in the order in which they are asked. Lost nameservers are last. */
  get addresses(): readonly string[] {
    const lostAddresses = this.#addresses.filter((each) => this.#isLost(each))
    return [...this.#addresses.filter((each) => !lostAddresses.includes(each)), ...lostAddresses]
  }

  /** The addresses, with `lan` replaced by the discovered address if it is known. */
  get resolvedAddresses(): string[] {
    return this.#addresses.map((each) => this.#discoveredAddresses.get(each) ?? each)
  }

  /** Resolves to a nameserver's actual address. For `lan`, it runs the discovery. */
  resolve(address: string): Promise<string> {
    const match = LAN_PATTERN.exec(address)
    if (!match) return Promise.resolve(address)

    const { discovery, verify } = this.#options
    this.#discoveryAbort ??= new AbortController()
    if (this.#isClosed) this.#discoveryAbort.abort()
    const { signal } = this.#discoveryAbort
    const pendingAddress =
      this.#discoveries.get(address) ??
      outsideCalls(() =>
        discoverNameserver(match[1] === undefined ? [] : [match[1]], { ...discovery, signal }, verify),
      )

    this.#discoveries.set(address, pendingAddress)
    pendingAddress.then(
      (place) => this.#discoveredAddresses.set(address, place),
      () => this.#discoveries.delete(address),
    )
    return pendingAddress
  }

  /** Forgets the discovered address of a nameserver that has failed, so that it is discovered again. */
  forget(address: string): void {
    this.#discoveries.delete(address)
  }

  #isLost(address: string): boolean {
    return this.#options.isLost(this.#discoveredAddresses.get(address) ?? address)
  }

  /** Sends a request to each nameserver in turn, and resolves to the first reply. */
  async ask<Result>(request: (nameserver: Remote<NameserverApi>) => PromiseLike<Result>): Promise<Result> {
    let problem: unknown = new ConfigurationError('The context has no nameserver')
    for (const each of this.addresses) {
      try {
        const answer = await request(this.#connectForRequest(await this.resolve(each)))
        this.prefer(each)
        return answer
      } catch (error) {
        this.forget(each)
        problem = error
      }
    }
    throw problem instanceof ServiceNotAvailable
      ? new ServiceNotAvailable(`No nameserver responds: ${problem.message}`, { cause: problem })
      : problem
  }

  /**
   * Sends a request to all nameservers at once, optionally skipping lost ones. Resolves to the outcome for
   * each.
   */
  askAll<Result>(
    request: (nameserver: Remote<NameserverApi>, isLost: boolean) => PromiseLike<Result>,
    skipLost: boolean = false,
  ): Promise<PromiseSettledResult<Result>[]> {
    const each = async (address: string): Promise<Result> => {
      try {
        const isLost = this.#isLost(address)
        return await request(this.#options.connect(await this.resolve(address), false), isLost)
      } catch (error) {
        this.forget(address)
        throw error
      }
    }
    const targets = this.#addresses.filter((address) => !skipLost || !this.#isLost(address))
    // Do not inherit the deadline and signal of an incoming call. A daemon may be started during such a call,
    // and must stay registered after it
    return Promise.allSettled(outsideCalls(() => targets.map(each)))
  }

  /** Stops the discovery. */
  close(): void {
    this.#isClosed = true
    this.#discoveryAbort?.abort()
  }

  /** Moves a nameserver to the front, so that it is asked first. */
  prefer(address: string): void {
    if (this.#addresses[0] === address) return
    this.#addresses = [address, ...this.#addresses.filter((other) => other !== address)]
  }

  /** Returns a proxy for one request. If there are other nameservers, its timeout is short. */
  #connectForRequest(address: string): Remote<NameserverApi> {
    const several = this.#addresses.length > 1
    const timeout = several ? 2000 : this.#options.timeout
    return call(this.#options.connect(address, several), { timeout, idempotent: true })
  }
}

/** Connects to a nameserver, and resolves if it replies. */
export async function pingNameserver(connect: () => Remote<NameserverApi>): Promise<unknown> {
  return call(connect(), { timeout: 2000, retries: 0 }).stat()
}
