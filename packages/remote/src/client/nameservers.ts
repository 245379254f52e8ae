import { ConfigurationError, ServiceNotAvailable } from '../common/errors.ts'
import { outsideCalls } from '../interface/call-context.ts'
import type { NameserverApi } from '../services/nameserver-api.ts'
import { type DiscoveryOptions, type Prove, search } from '../transport/discovery.ts'
import { call } from './proxy.ts'
import type { Remote } from './remote-types.ts'

/** `lan`, or `lan#<key>`: whichever nameserver announces itself, and has that key. */
const LAN = /^lan(?:#(.{40}))?$/s

/** What {@link Nameservers} needs of its context. */
export interface NameserversOptions {
  addresses: readonly string[]
  connect: (address: string, elsewhere: boolean) => Remote<NameserverApi>
  /** So many milliseconds an answer is waited for. */
  timeout: number
  /** Whether the connection to who is there is lost, or was ended. */
  isLost: (address: string) => boolean
  discovery: DiscoveryOptions
  prove: Prove
}

/** The nameservers of a client: the one that has answered is asked first. */
export class Nameservers {
  readonly #options: NameserversOptions
  #addresses: readonly string[]
  /** Who was found for `lan`, until it does not answer. */
  readonly #found = new Map<string, Promise<string>>()
  readonly #places = new Map<string, string>()
  /** Ends the search for nameservers; none is made where nobody searches. */
  #search: AbortController | undefined
  #closed = false

  constructor(options: NameserversOptions) {
    this.#options = options
    this.#addresses = options.addresses
  }

  /** Where the one is that is asked first. */
  get first(): string {
    const [first] = this.#addresses
    if (first === undefined) throw new ConfigurationError('The context has no nameserver')
    const place = LAN.test(first) ? this.#places.get(first) : first
    if (place === undefined)
      throw new ConfigurationError('The nameserver has not been discovered yet. Look up a name first')
    return place
  }

  /** All of them, in the order in which they are asked: those that have gone when no other one answers. */
  get addresses(): readonly string[] {
    const lost = this.#addresses.filter((each) => this.#isLost(each))
    return [...this.#addresses.filter((each) => !lost.includes(each)), ...lost]
  }

  /** Where they are, as far as that is known. */
  get places(): string[] {
    return this.#addresses.map((each) => this.#places.get(each) ?? each)
  }

  /** Where that one is; one that is to be discovered is looked for. */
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

  /** It has not answered: the next time it is looked for again. */
  forget(address: string): void {
    this.#found.delete(address)
  }

  #isLost(address: string): boolean {
    return this.#options.isLost(this.#places.get(address) ?? address)
  }

  /** The first nameserver that answers. */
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

  /** Tells all of them, at once, or all that have not gone; how it went with each. */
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
    // A daemon may be started in a call, and stays registered after it
    return Promise.allSettled(outsideCalls(() => meant.map(each)))
  }

  /** Nobody is looked for any more. */
  close(): void {
    this.#closed = true
    this.#search?.abort()
  }

  /** It has answered, so it is asked first from now on. */
  prefer(address: string): void {
    if (this.#addresses[0] === address) return
    this.#addresses = [address, ...this.#addresses.filter((other) => other !== address)]
  }

  /** With others to ask none is waited for long. */
  #patiently(address: string): Remote<NameserverApi> {
    const several = this.#addresses.length > 1
    const timeout = several ? 2000 : this.#options.timeout
    return call(this.#options.connect(address, several), { timeout, idempotent: true })
  }
}

/** Connects to a nameserver, and has it answer. */
export async function answers(connect: () => Remote<NameserverApi>): Promise<unknown> {
  return call(connect(), { timeout: 2000, retries: 0 }).stat()
}
