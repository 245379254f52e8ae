import type { Context } from '../client/context.ts'
import { release } from '../client/proxy.ts'
import { Proxies, type ProxiesOptions } from './calling/proxies.ts'
import { asPyroProxy } from './calling/route.ts'
import { type ReferenceIndex, References } from './serving/references.ts'
import { type Location, NAMESERVER_PORT } from './uri.ts'
import type { ProxyState } from './values/builder.ts'
import type { PyroObject } from './values/python.ts'

export interface SessionOptions extends Pick<ProxiesOptions, 'serializer' | 'maxMessageSize' | 'tls'> {
  /** Its own, which it closes. */
  readonly context: Context
  readonly index: ReferenceIndex<GatewaySession>
  /** Where the caller that opened it reaches the gateway. */
  readonly location: Location
  readonly lingers: (session: GatewaySession) => void
  readonly closed: (session: GatewaySession) => void
}

/** How long references outlive the last connection. Python often closes a proxy before it uses one that it returned. */
const LINGER = 30_000
/** A Pyro daemon has 80 threads, and a program may pass a new callback with each call. */
const MOST_IDLE_CALLBACKS = 16

/** What the gateway keeps for a Pyro proxy of an interface, and for the proxies of the references that it returns. */
export class GatewaySession {
  readonly context: Context
  readonly #options: SessionOptions
  readonly #references: References<GatewaySession>
  readonly #proxies: Proxies
  #users = 0
  #timer: NodeJS.Timeout | undefined
  #closed: Promise<void> | undefined

  constructor(options: SessionOptions) {
    const { context, index, location, serializer, maxMessageSize, tls } = options
    this.context = context
    this.#options = options
    this.#references = new References(index, this, release)
    this.#proxies = new Proxies({
      serializer,
      maxMessageSize,
      tls,
      nameserver: { host: 'localhost', port: NAMESERVER_PORT },
      handshake: {},
      timeout: 5000,
      connectTimeout: 5000,
      mostIdle: MOST_IDLE_CALLBACKS,
      export: (value) => this.export(value, location),
      original: (id) => index.get(id)?.value,
    })
  }

  export(value: object, location: Location): PyroObject {
    if (this.#closed) throw new TypeError('The session has ended')
    return asPyroProxy(value) ?? this.#references.export(value, location)
  }

  import(state: ProxyState, { isRemote }: { isRemote: boolean }): object {
    return this.#proxies.stubFor(state, { isRemote, trusted: null })
  }

  /** A connection begins to use it. */
  retain(): void {
    this.#users++
    clearTimeout(this.#timer)
  }

  release(): void {
    if (--this.#users > 0 || this.#closed) return
    if (this.#references.size === 0) void this.close()
    else {
      this.#timer = setTimeout(() => void this.close(), LINGER)
      this.#options.lingers(this)
    }
  }

  close(): Promise<void> {
    this.#closed ??= this.#close()
    return this.#closed
  }

  async #close(): Promise<void> {
    clearTimeout(this.#timer)
    this.#references.clear()
    await Promise.all([this.context.close(), this.#proxies.close()])
    this.#options.closed(this)
  }
}
