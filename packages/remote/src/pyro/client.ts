import type { ConnectionOptions } from 'node:tls'
import type { Remote } from '../client/remote-types.ts'
import {
  checkOptions,
  FUNCTION,
  NUMBER,
  OBJECT,
  type OptionSchema,
  oneOf,
  TEXT,
  TIME,
  withFields,
} from '../common/options.ts'
import { checkPort } from '../gateway/access.ts'
import type { ClientHandshake } from '../protocol/handshake.ts'
import { Callbacks, type PyroCallbackOptions } from './callbacks.ts'
import { Proxies } from './calling/proxies.ts'
import { NAMESERVER } from './message.ts'
import { ADDRESS, LIMIT } from './options.ts'
import { NAMESERVER_PORT, parseLocation, uriAt } from './uri.ts'
import { SERIALIZERS } from './values/serializers.ts'

/** Options of a {@link PyroClient}. Times are in milliseconds. */
export interface PyroClientOptions {
  /** `host` or `host:port` of a Pyro nameserver. There is no search by broadcast. Default: `localhost:9090`. */
  nameserver?: string
  /** Every daemon has serpent, the default, and json. msgpack is much faster for bytes and long lists. */
  serializer?: 'serpent' | 'json' | 'msgpack'
  /** How long to wait for a reply, including the time in the proxy's queue. Default: 5000. */
  timeout?: number
  /** How long to wait for a connection, including the lookup of its name. Default: 5000. */
  connectTimeout?: number
  /**
   * The data for a daemon's `validateHandshake`, and a check of its answer. Default: `'hello'`. Nameservers do not get
   * it, nor do other daemons that a daemon names in the proxies that it sends.
   */
  handshake?: ClientHandshake
  /** Options of `tls.connect`, for daemons and the nameserver. */
  tls?: ConnectionOptions
  /** The maximum size of a reply in bytes, before and after decompression. Default: 256 MiB. */
  maxMessageSize?: number
  /** Where Python reaches the objects and functions that were passed to it. */
  callbacks?: PyroCallbackOptions
}

/** The tags of a name. serpent sends a set, except for an empty one; json and msgpack send a list. */
export type PyroTags = Set<string> | string[]

/** The methods of Pyro's nameserver. URIs are strings. */
export interface PyroNameserver {
  /** Does nothing; shows that the nameserver answers. */
  ping(): null
  /** The number of names. */
  count(): number
  /** The URI of a name. */
  lookup(name: string): string
  /** The URI of a name, and its tags. */
  lookup(name: string, returnMetadata: true): [uri: string, tags: PyroTags]
  /** The URIs by name: all, or those whose names have the prefix or match the regular expression. */
  list(prefix?: string | null, regex?: string | null): Record<string, string>
  /** The same, with the tags of each name. */
  list(
    prefix: string | null,
    regex: string | null,
    returnMetadata: true,
  ): Record<string, [uri: string, tags: PyroTags]>
  /** The names that have all tags of the first list, or any of the second. */
  yplookup(
    all: readonly string[] | null,
    any?: readonly string[] | null,
  ): Record<string, [uri: string, tags: PyroTags]>
  /** With `safe`, a name that exists is refused. */
  register(name: string, uri: string, safe?: boolean, metadata?: readonly string[] | null): null
  /** Returns how many names were removed. */
  remove(name: string | null, prefix?: string | null, regex?: string | null): number
  /** Replaces the tags of a name. */
  set_metadata(name: string, metadata: readonly string[]): null
}

const OPTIONS: OptionSchema<PyroClientOptions> = {
  callbacks: withFields({ host: TEXT, port: NUMBER, advertise: ADDRESS, tls: OBJECT }),
  connectTimeout: TIME,
  handshake: withFields({ data: true, check: FUNCTION }),
  maxMessageSize: LIMIT,
  nameserver: TEXT,
  serializer: oneOf(...Object.keys(SERIALIZERS)),
  timeout: TIME,
  tls: OBJECT,
}

/**
 * Calls the objects of Pyro5 daemons. It keeps the process alive while it is connected, so close it.
 *
 * @example
 * ```ts
 * await using pyro = new PyroClient({ nameserver: 'lab-pc:9090' })
 * await pyro.proxy<Laser>('PYRONAME:lab.laser').move(3, kwargs({ fast: true }))
 * ```
 */
export class PyroClient {
  readonly #nameserver: string
  readonly #proxies: Proxies
  readonly #callbacks: Callbacks
  #closed: Promise<void> | undefined

  /** @throws `ConfigurationError` for an option that is wrong or does not exist. */
  constructor(given: PyroClientOptions = {}) {
    const options = checkOptions('A Pyro client', given, OPTIONS)
    const { serializer = 'serpent', maxMessageSize = 256 * 2 ** 20, callbacks = {} } = options
    const nameserver = parseLocation(options.nameserver ?? 'localhost', NAMESERVER_PORT)
    checkPort(callbacks.port ?? 0)
    this.#nameserver = uriAt(NAMESERVER, nameserver)
    this.#callbacks = new Callbacks({
      ...callbacks,
      maxMessageSize,
      importerFor: (caller) => this.#proxies.importerFor(caller),
    })
    this.#proxies = new Proxies({
      ...options,
      nameserver,
      serializer: SERIALIZERS[serializer],
      maxMessageSize,
      export: (value, connection) => this.#callbacks.export(value, connection),
      takeRefusal: () => this.#callbacks.takeRefusal(),
      original: (id) => this.#callbacks.original(id),
    })
  }

  /**
   * A proxy for `PYRO:id@host:port`, `PYRO:id@./u:path`, `PYRONAME:name` or `PYROMETA:tag,tag`. The last two may end with
   * `@host:port` of a nameserver. As in Pyro, a proxy is one connection and one session, and makes one call at a time.
   * It connects at its first call, and looks its name up for each connection.
   *
   * @throws `ConfigurationError` for an invalid URI, and when the client is closed.
   */
  proxy<T extends object>(uri: string): Remote<T> {
    return this.#proxies.proxy(uri) as Remote<T>
  }

  /** A new proxy of the Pyro nameserver. */
  nameserver(): Remote<PyroNameserver> {
    return this.proxy(this.#nameserver)
  }

  /** Sends the one-way calls that still wait, for at most 1 s. Then it ends all connections; other calls are lost. */
  close(): Promise<void> {
    this.#closed ??= this.#proxies.close().then(() => this.#callbacks.close())
    return this.#closed
  }

  /** {@link close}, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}
