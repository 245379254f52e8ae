import { randomUUID } from 'node:crypto'
import type { ConnectionOptions } from 'node:tls'
import type { Context } from '../client/context.ts'
import { introspect } from '../client/proxy.ts'
import { AccessDenied, ConfigurationError, ServiceNotFound } from '../common/errors.ts'
import type { GatewayKey } from '../gateway/access.ts'
import type { Services } from '../gateway/services.ts'
import { UNKNOWN_OBJECT } from './errors.ts'
import { GatewaySession } from './gateway-session.ts'
import { NAMESERVER } from './message.ts'
import type { Access } from './serving/dispatcher.ts'
import type { Admission, Caller } from './serving/listener.ts'
import { namesTarget } from './serving/names.ts'
import type { Greeting } from './serving/peer.ts'
import type { ReferenceIndex } from './serving/references.ts'
import { proxyTarget, referenceTarget, type Target } from './serving/target.ts'
import { advertised } from './uri.ts'
import { isRecord } from './values/python.ts'

export interface AccessOptions {
  readonly context: Context
  readonly services: Services
  readonly key: GatewayKey | null
  readonly advertise: string | undefined
  readonly maxMessageSize: number
  /** For calls of callbacks. */
  readonly tls: ConnectionOptions | undefined
}

/** Sessions that only wait for their references to be used. Each has connections to services. */
const MOST_LINGERING = 1000

/** Decides what a connection to the gateway may use, and keeps the sessions. */
export class GatewayAccess {
  readonly #options: AccessOptions
  readonly #index: ReferenceIndex<GatewaySession> = new Map()
  readonly #sessions = new Set<GatewaySession>()
  /** The oldest first. */
  readonly #lingering = new Set<GatewaySession>()

  constructor(options: AccessOptions) {
    this.#options = options
  }

  admit(greeting: Greeting, caller: Caller): Admission {
    const { context, services, key, advertise } = this.#options
    const { key: given = null, token = null } = isRecord(greeting.handshake) ? greeting.handshake : {}
    const hasKey = !key || key.matches(given)
    const reference = this.#index.get(greeting.object)
    const location = advertised(advertise, caller.used)
    const use = (session: GatewaySession, target: () => Promise<Target>): Promise<Access> =>
      this.#use(session, target, { ...caller, used: location })
    if (reference) return { open: () => use(reference.owner, () => referenceTarget(reference.value)) }
    if (greeting.object === NAMESERVER && (hasKey || given === null)) {
      const target = namesTarget({ context, services, location, isAnonymous: !hasKey })
      return { isAnonymous: !hasKey, open: async () => ({ target }) }
    }
    if (/^obj_[\da-f]{32}$/.test(greeting.object))
      throw new ServiceNotFound(`${UNKNOWN_OBJECT}: the reference was released, or its session has ended`)
    if (!hasKey) throw new AccessDenied("The key is missing or wrong. Set proxy._pyroHandshake = {'key': …}")
    if (token !== null && typeof token !== 'string') throw new AccessDenied('The token must be a string')
    if (!services.shows(greeting.object)) throw unknown(greeting.object)
    const open = (): Promise<Access> => {
      const session = this.#newSession(greeting, location)
      if (token !== null) session.context.token = token
      return use(session, () => this.#interfaceTarget(greeting.object, session.context))
    }
    return { open }
  }

  #newSession({ serializer }: Greeting, location: Caller['used']): GatewaySession {
    const { context, maxMessageSize, tls } = this.#options
    const session = new GatewaySession({
      context: context.sibling(),
      index: this.#index,
      location,
      serializer,
      maxMessageSize,
      tls,
      lingers: (each) => {
        if (this.#lingering.add(each).size <= MOST_LINGERING) return
        const [oldest = each] = this.#lingering
        this.#lingering.delete(oldest)
        void oldest.close()
      },
      closed: (each) => {
        this.#sessions.delete(each)
        this.#lingering.delete(each)
      },
    })
    this.#sessions.add(session)
    return session
  }

  async #interfaceTarget(name: string, context: Context): Promise<Target> {
    // A Pyro proxy stands for one object, so its calls stay with one service
    const proxy = await context
      .locate(name, { balance: { sticky: randomUUID() } })
      .catch((error: unknown) => {
        // The message may suggest a similar name that is not shown
        throw error instanceof ServiceNotFound || error instanceof ConfigurationError ? unknown(name) : error
      })
    const about = await introspect(proxy).catch(async (error: unknown) => {
      if (!(error instanceof AccessDenied)) throw error
      // Rules may let only the gateway introspect. The calls are still made with the caller's token
      return (await this.#options.services.find(name).catch(() => Promise.reject(error))).about
    })
    return proxyTarget(proxy, about, `interface ${name}`)
  }

  async #use(session: GatewaySession, open: () => Promise<Target>, caller: Caller): Promise<Access> {
    session.retain()
    this.#lingering.delete(session)
    const target = await open().catch((error: unknown) => {
      if (error instanceof AccessDenied) return error
      session.release()
      throw error
    })
    return {
      target,
      exporter: (value) => session.export(value, caller.used),
      importer: (state) => session.import(state, caller),
      release: () => session.release(),
    }
  }

  async close(): Promise<void> {
    await Promise.all([...this.#sessions].map((each) => each.close()))
  }
}

const unknown = (name: string): Error =>
  new ServiceNotFound(`${UNKNOWN_OBJECT}: no service provides ${name} here`)
