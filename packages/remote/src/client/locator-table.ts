import { NAMESERVER, type NameserverApi } from '../services/nameserver-api.ts'
import { DEFAULT_TIMEOUT_MS } from '../session/route.ts'
import { checkNameservers } from '../transport/curve.ts'
import type { ChannelTable } from './channel-table.ts'
import type { ConnectOptions, ContextOptions } from './context-options.ts'
import { Locator } from './locator.ts'
import { Nameservers, pingNameserver } from './nameservers.ts'
import type { Remote } from './remote-types.ts'

/** The maximum number of cached locators for nameservers that are named in URIs. */
const MAX_OTHER_LOCATORS = 1000

interface Client {
  connectVerbatim<T extends object>(address: string, name: string, options?: ConnectOptions): Remote<T>
  close(): Promise<void>
}

/** The parts of a context that a {@link LocatorTable} uses. */
interface LocatorTableOwner {
  client: Client
  channels: ChannelTable
  /** Creates another context. */
  newClient(options: ContextOptions): Client
}

/**
 * The locators of a context: one for its own nameservers, and one for each list of nameservers that a URI
 * names.
 */
export class LocatorTable {
  #ownLocator: Locator
  #isBorrowed = false
  readonly #otherLocators = new Map<string, Locator>()
  readonly #options: ContextOptions
  readonly #owner: LocatorTableOwner

  constructor(options: ContextOptions, owner: LocatorTableOwner) {
    this.#options = options
    this.#owner = owner
    const { nameserver = [] } = options
    this.#ownLocator = this.#createLocator(typeof nameserver === 'string' ? [nameserver] : nameserver)
  }

  /** The locator for the context's own nameservers. */
  get ownLocator(): Locator {
    return this.#ownLocator
  }

  /** Looks up names over the connections of another context, which remains responsible for closing them. */
  borrowNameservers(nameservers: Nameservers): void {
    this.#ownLocator = this.#locatorFor(nameservers)
    this.#isBorrowed = true
  }

  /** Returns the locator for these nameservers, or the context's own for an empty list. */
  getFor(addresses: readonly string[]): Locator {
    if (addresses.length === 0) return this.#ownLocator
    const id = addresses.join()
    const cachedLocator = this.#otherLocators.get(id)
    if (cachedLocator) return cachedLocator
    const locator = this.#createLocator(addresses)
    if (this.#otherLocators.size >= MAX_OTHER_LOCATORS) this.#otherLocators.clear()
    this.#otherLocators.set(id, locator)
    return locator
  }

  /** Stops the discovery of nameservers. */
  close(): void {
    if (!this.#isBorrowed) this.#ownLocator.nameservers.close()
    for (const each of this.#otherLocators.values()) each.nameservers.close()
  }

  #createLocator(addresses: readonly string[]): Locator {
    const { timeout = DEFAULT_TIMEOUT_MS, discovery = {}, certificate } = this.#options
    const { client, channels } = this.#owner
    checkNameservers(addresses, certificate)
    const nameservers = new Nameservers({
      addresses,
      connect: (address, elsewhere) =>
        client.connectVerbatim<NameserverApi>(address, NAMESERVER, { elsewhere }),
      timeout,
      isLost: (address) => channels.isFailing(address),
      discovery,
      verify: (address, signal) => this.#verifyNameserver(address, signal),
    })
    return this.#locatorFor(nameservers)
  }

  #locatorFor(nameservers: Nameservers): Locator {
    return new Locator(nameservers, (record) => this.#owner.channels.getForRecord(record))
  }

  /** Checks that a nameserver found by discovery replies. It uses a temporary connection. */
  async #verifyNameserver(address: string, signal: AbortSignal): Promise<void> {
    const { certificate, context } = this.#options
    const client = this.#owner.newClient({
      connectTimeout: 1000,
      ...(certificate !== undefined && { certificate }),
      ...(context && { context }),
    })
    const stop = (): void => void client.close()
    signal.addEventListener('abort', stop, { once: true })
    try {
      await pingNameserver(() => client.connectVerbatim<NameserverApi>(address, NAMESERVER))
    } finally {
      signal.removeEventListener('abort', stop)
      await client.close()
    }
  }
}
