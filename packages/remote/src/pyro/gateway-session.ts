import type { ConnectionOptions } from 'node:tls'
import type { Context } from '../client/context.ts'
import { release } from '../client/proxy.ts'
import { ProxyFactory } from './calling/proxies.ts'
import type { Access, Caller, Greeting } from './serving/access.ts'
import { type ReferenceIndex, References } from './serving/references.ts'
import { type Location, NAMESERVER_PORT } from './uri.ts'
import type { Dict } from './values/python.ts'

/** The state that all sessions of a gateway share. */
export interface SharedSessionState {
  readonly context: Context
  readonly maxMessageSize: number
  /** The TLS options for calling Python's callbacks. */
  readonly tls: ConnectionOptions | undefined
  readonly references: ReferenceIndex<GatewaySession>
  readonly all: Set<GatewaySession>
  /**
   * Sessions that have no connection, but are kept because Python may still call objects that they returned
   * by reference. Oldest first.
   */
  readonly lingering: Set<GatewaySession>
}

/**
 * How long a session's objects by reference stay callable after its last connection has closed. Python
 * programs often get such an object from a proxy, close that proxy, and only then call the object.
 */
const LINGER_MS = 30_000
/**
 * The maximum number of sessions that are kept without a connection. Each of them holds connections to
 * services.
 */
const MAX_LINGERING_SESSIONS = 1000
/**
 * The maximum number of idle connections to Python's callbacks. A limit is needed because a program may pass
 * a new callback with each call, and each connection occupies one of a Pyro daemon's 80 threads.
 */
const MAX_IDLE_CALLBACKS = 16

/**
 * The gateway's state for one Python proxy of an interface. If a call returns an object by reference,
 * Python's connections to that object join the same session.
 */
export class GatewaySession {
  readonly context: Context
  readonly #sessions: SharedSessionState
  readonly #references: References<GatewaySession>
  readonly #proxies: ProxyFactory
  #connectionCount = 0
  #timer: NodeJS.Timeout | undefined
  #closing: Promise<void> | undefined

  constructor(sessions: SharedSessionState, { serializer, location }: Greeting) {
    const { context, references, maxMessageSize, tls } = sessions
    this.context = context.sibling({ pythonTypes: true })
    this.#sessions = sessions
    this.#references = new References(references, this, release)
    this.#proxies = new ProxyFactory({
      serializer,
      maxMessageSize,
      tls,
      nameserver: { host: 'localhost', port: NAMESERVER_PORT },
      maxIdle: MAX_IDLE_CALLBACKS,
      export: (value) => this.#export(value, location),
      findExported: (id) => references.get(id)?.value,
    })
    sessions.all.add(this)
  }

  #export(value: object, location: Location): Dict {
    if (this.#closing) throw new TypeError('The session has ended')
    return this.#references.export(value, location)
  }

  /** Attaches a connection to this session. */
  attach({ isRemote, location }: Caller, open: Access['open']): Access {
    this.#connectionCount++
    clearTimeout(this.#timer)
    this.#sessions.lingering.delete(this)
    return {
      open,
      exporter: (value) => this.#export(value, location),
      importer: (state) => this.#proxies.stubFor(state, { isRemote }),
      release: () => this.#release(),
    }
  }

  #release(): void {
    if (--this.#connectionCount > 0 || this.#closing) return
    if (this.#references.size === 0) return void this.close()
    this.#timer = setTimeout(() => void this.close(), LINGER_MS)
    const { lingering } = this.#sessions
    if (lingering.add(this).size > MAX_LINGERING_SESSIONS) void lingering.values().next().value?.close()
  }

  close(): Promise<void> {
    clearTimeout(this.#timer)
    this.#sessions.lingering.delete(this)
    this.#references.clear()
    this.#closing ??= Promise.all([this.context.close(), this.#proxies.close()]).then(
      () => void this.#sessions.all.delete(this),
    )
    return this.#closing
  }
}
