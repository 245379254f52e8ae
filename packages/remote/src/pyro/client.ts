import type { ConnectionOptions } from 'node:tls'
import type { Remote } from '../client/remote-types.ts'
import {
  checkOptions,
  FUNCTION_OPTION,
  NUMBER_OPTION,
  OBJECT_OPTION,
  type OptionSchema,
  oneOf,
  STRING_OPTION,
  TIME_OPTION,
  withFields,
} from '../common/options.ts'
import { checkPort } from '../gateway/access.ts'
import type { ClientHandshake } from '../protocol/handshake.ts'
import { Callbacks, isInCallback, type PyroCallbackOptions } from './callbacks.ts'
import { ProxyFactory } from './calling/proxies.ts'
import { NAMESERVER } from './message.ts'
import { ADDRESS_OPTION, LIMIT_OPTION } from './options.ts'
import { formatUri, NAMESERVER_PORT, parseLocation } from './uri.ts'
import { SERIALIZERS } from './values/serializers.ts'

/** Options of a {@link PyroClient}. Times are in milliseconds. */
export interface PyroClientOptions {
  /**
   * `host` or `host:port` of a Pyro nameserver. There is no search by broadcast. Default: `localhost:9090`.
   */
  nameserver?: string
  /**
   * The serializer for calls. Default: serpent. Every daemon supports serpent and json. msgpack is much
   * faster for bytes and long lists.
   */
  serializer?: 'serpent' | 'json' | 'msgpack'
  /** How long to wait for a reply, including the time in the proxy's queue. Default: 5000. */
  timeout?: number
  /** How long to wait for a connection, including any lookup at the nameserver. Default: 5000. */
  connectTimeout?: number
  /**
   * The data for a daemon's `validateHandshake`, and a function that checks its reply. Default: `'hello'`.
   * The data is sent only to the daemons whose URIs you pass to `proxy`. Nameservers never receive it, nor do
   * other daemons that a returned proxy points to.
   */
  handshake?: ClientHandshake
  /** Options of `tls.connect`, for daemons and the nameserver. */
  tls?: ConnectionOptions
  /** The maximum size of a reply in bytes, before and after decompression. Default: 256 MiB. */
  maxMessageSize?: number
  /**
   * Options of the listener through which Python calls back the objects and functions that you pass to it.
   */
  callbacks?: PyroCallbackOptions
}

/**
 * The tags of a name. With serpent they arrive as a `Set`, or as an empty array if there are none. With json
 * and msgpack they always arrive as an array.
 */
export type PyroTags = Set<string> | string[]

/** The methods of Pyro's nameserver. URIs are strings. */
export interface PyroNameserver {
  /** Checks that the nameserver responds. */
  ping(): null
  /** Returns the number of names. */
  count(): number
  /** Returns the URI of a name. */
  lookup(name: string): string
  /** Returns the URI of a name, and its tags. */
  lookup(name: string, returnMetadata: true): [uri: string, tags: PyroTags]
  /** Returns URIs by name, optionally filtered by a prefix or a regular expression. */
  list(prefix?: string | null, regex?: string | null): Record<string, string>
  /** Returns URIs and tags by name, optionally filtered by a prefix or a regular expression. */
  list(
    prefix: string | null,
    regex: string | null,
    returnMetadata: true,
  ): Record<string, [uri: string, tags: PyroTags]>
  /** Returns the names that have all tags in `all`, or any tag in `any`. */
  yplookup(
    all: readonly string[] | null,
    any?: readonly string[] | null,
  ): Record<string, [uri: string, tags: PyroTags]>
  /** Registers a name. With `safe`, fails if the name exists. */
  register(name: string, uri: string, safe?: boolean, metadata?: readonly string[] | null): null
  /** Removes the matching names, and returns their number. */
  remove(name: string | null, prefix?: string | null, regex?: string | null): number
  /** Replaces the tags of a name. */
  set_metadata(name: string, metadata: readonly string[]): null
}

const OPTIONS: OptionSchema<PyroClientOptions> = {
  callbacks: withFields({
    host: STRING_OPTION,
    port: NUMBER_OPTION,
    advertise: ADDRESS_OPTION,
    tls: OBJECT_OPTION,
  }),
  connectTimeout: TIME_OPTION,
  handshake: withFields({ data: true, check: FUNCTION_OPTION }),
  maxMessageSize: LIMIT_OPTION,
  nameserver: STRING_OPTION,
  serializer: oneOf(...Object.keys(SERIALIZERS)),
  timeout: TIME_OPTION,
  tls: OBJECT_OPTION,
}

/**
 * A client that calls the objects of Pyro5 daemons. Its open connections keep the process alive, so close the
 * client when you are done.
 *
 * @example
 * ```ts
 * await using pyro = new PyroClient({ nameserver: 'lab-pc:9090' })
 * await pyro.proxy<Laser>('PYRONAME:lab.laser').move(3, kwargs({ fast: true }))
 * ```
 */
export class PyroClient {
  readonly #nameserver: string
  readonly #proxies: ProxyFactory
  readonly #callbacks: Callbacks
  #closing: Promise<void> | undefined

  /**
   * Creates a client.
   *
   * @throws `ConfigurationError` for an invalid or unknown option.
   */
  constructor(given: PyroClientOptions = {}) {
    const options = checkOptions('A Pyro client', given, OPTIONS)
    const { serializer = 'serpent', maxMessageSize = 256 * 2 ** 20, callbacks = {} } = options
    const nameserver = parseLocation(options.nameserver ?? 'localhost', NAMESERVER_PORT)
    checkPort(callbacks.port ?? 0)

    this.#nameserver = formatUri(NAMESERVER, nameserver)
    this.#callbacks = new Callbacks({
      ...callbacks,
      maxMessageSize,
      createImporter: (caller) => this.#proxies.createImporter(caller),
    })
    this.#proxies = new ProxyFactory({
      ...options,
      nameserver,
      serializer: SERIALIZERS[serializer],
      maxMessageSize,
      export: (value, connection) => this.#callbacks.export(value, connection),
      takeRefusal: () => this.#callbacks.takeRefusal(),
      isInCallback,
      findExported: (id) => this.#callbacks.findExported(id),
    })
  }

  /**
   * Returns a proxy for `PYRO:id@host:port`, `PYRO:id@./u:path`, `PYRONAME:name` or `PYROMETA:tag,tag`. The
   * last two may end with the `@host:port` of a nameserver. As in Pyro, a proxy has one connection and one
   * session, and makes one call at a time. It connects on its first call, and resolves its name for each new
   * connection.
   *
   * @throws `ConfigurationError` for an invalid URI, and when the client is closed.
   */
  proxy<T extends object>(uri: string): Remote<T> {
    return this.#proxies.proxy(uri) as Remote<T>
  }

  /** Returns a new proxy for the Pyro nameserver. */
  nameserver(): Remote<PyroNameserver> {
    return this.proxy(this.#nameserver)
  }

  /** Sends queued one-way calls for at most 1 s, and then closes all connections. All other calls fail. */
  close(): Promise<void> {
    this.#closing ??= this.#proxies.close().then(() => this.#callbacks.close())
    return this.#closing
  }

  /** Calls {@link close}, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}
