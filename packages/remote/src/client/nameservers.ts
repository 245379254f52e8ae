import { ConfigurationError, ServiceNotAvailable } from '../common/errors.ts'
import { outsideCalls } from '../interface/call-context.ts'
import type { NameserverApi } from '../services/nameserver-api.ts'
import { type DiscoveryOptions, type Prove, search } from '../transport/discovery.ts'
import { call } from './proxy.ts'
import type { Remote } from './remote-types.ts'

/** Matches `lan` and `lan#<key>`, which stand for any nameserver that announces itself (with that key). */
const LAN = /^lan(?:#(.{40}))?$/s

/** The options of {@link Nameservers}. */
export interface NameserversOptions {
  addresses: readonly string[]
  connect: (address: string, elsewhere: boolean) => Remote<NameserverApi>
  /** How many milliseconds to wait for a reply. */
  timeout: number
  /** Whether the connection to an address was lost, or its daemon has shut down. */
  isLost: (address: string) => boolean
  discovery: DiscoveryOptions
  prove: Prove
}

/** The nameservers of a client. The one that replied last is asked first. */
export class Nameservers {
  readonly #options: NameserversOptions
  #addresses: readonly string[]
  /** The result of discovery for each `lan` address, kept until that nameserver fails. */
  readonly #found = new Map<string, Promise<string>>()
  readonly #places = new Map<string, string>()
  /** Aborts the discovery of nameservers. It is created on first use. */
  #search: AbortController | undefined
  #closed = false

  constructor(options: NameserversOptions) {
    this.#options = options
    this.#addresses = options.addresses
  }

  /** The address of the nameserver that is asked first. */
  get first(): string {
    const [first] = this.#addresses
    if (first === undefined) throw new ConfigurationError('The context has no nameserver')
    const place = LAN.test(first) ? this.#places.get(first) : first
    if (place === undefined)
      throw new ConfigurationError('The nameserver has not been discovered yet. Look up a name first')
    return place
  }

  /** The configured addresses in the order in which they are asked. Lost nameservers are last. */
  get addresses(): readonly string[] {
    const lost = this.#addresses.filter((each) => this.#isLost(each))
    return [...this.#addresses.filter((each) => !lost.includes(each)), ...lost]
  }

  /** The addresses, with `lan` replaced by the discovered address if it is known. */
  get places(): string[] {
    return this.#addresses.map((each) => this.#places.get(each) ?? each)
  }

  /** Resolves to a nameserver's actual address. For `lan`, it runs the discovery. */
  resolve(address: string): Promise<string> {
    const match = LAN.exec(address)
    if (!match) return Promise.resolve(address)
    const { discovery, prove } = this.#options
    this.#search ??= new AbortController()
    if (this.#closed) this.#search.abort()
    const { signal } = this.#search
    const known =
      this.#found.get(address) ??
      outsideCalls(() => search(match[1] === undefined ? [] : [match[1]], { ...discovery, signal }, prove))
    this.#found.set(address, known)
    known.then(
      (place) => this.#places.set(address, place),
      () => this.#found.delete(address),
    )
    return known
  }

  /** Forgets the discovered address of a nameserver that has failed, so that it is discovered again. */
  forget(address: string): void {
    this.#found.delete(address)
  }

  #isLost(address: string): boolean {
    return this.#options.isLost(this.#places.get(address) ?? address)
  }

  /** Sends a request to each nameserver in turn, and resolves to the first reply. */
  async ask<Result>(question: (nameserver: Remote<NameserverApi>) => PromiseLike<Result>): Promise<Result> {
    let problem: unknown = new ConfigurationError('The context has no nameserver')
    for (const each of this.addresses) {
      try {
        const answer = await question(this.#patiently(await this.resolve(each)))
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
  all<Result>(
    question: (nameserver: Remote<NameserverApi>, isLost: boolean) => PromiseLike<Result>,
    onlyHeard: boolean = false,
  ): Promise<PromiseSettledResult<Result>[]> {
    const each = async (address: string): Promise<Result> => {
      try {
        const isLost = this.#isLost(address)
        return await question(this.#options.connect(await this.resolve(address), false), isLost)
      } catch (error) {
        this.forget(address)
        throw error
      }
    }
    const meant = this.#addresses.filter((address) => !onlyHeard || !this.#isLost(address))
    // A daemon may be started during a call, and must stay registered after that call
    return Promise.allSettled(outsideCalls(() => meant.map(each)))
  }

  /** Stops the discovery. */
  close(): void {
    this.#closed = true
    this.#search?.abort()
  }

  /** Moves a nameserver to the front, so that it is asked first. */
  prefer(address: string): void {
    if (this.#addresses[0] === address) return
    this.#addresses = [address, ...this.#addresses.filter((other) => other !== address)]
  }

  /** Returns a proxy for one request. If there are other nameservers, its timeout is short. */
  #patiently(address: string): Remote<NameserverApi> {
    const several = this.#addresses.length > 1
    const timeout = several ? 2000 : this.#options.timeout
    return call(this.#options.connect(address, several), { timeout, idempotent: true })
  }
}

/** Connects to a nameserver, and resolves if it replies. */
export async function answers(connect: () => Remote<NameserverApi>): Promise<unknown> {
  return call(connect(), { timeout: 2000, retries: 0 }).stat()
}
