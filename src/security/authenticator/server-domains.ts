import { AsyncResource } from 'node:async_hooks'
import { domainNames } from '../../guards/domain-names.ts'
import {
  type CurveEndpoint,
  curveEndpointListeners,
  curveEndpointsOf,
} from '../../guards/endpoint-security.ts'
import { onDestroy, ownedSockets } from '../../handles/handle.ts'
import { isExiting } from '../../raw/threads/exit-wait.ts'
import { warnOfAuthentication, type ZapAgent } from '../../raw/threads/zap-agent.ts'
import type { AgentSetting, KeySource } from '../../raw/threads/zap-commands.ts'
import { forgetRole, type ZapServer, zapServerOf } from '../../raw/threads/zap-servers.ts'
import type { Pointer } from '../../raw/types.ts'
import type { Context } from '../../sockets/context/index.ts'
import { type CurveServer, CurveSettings } from '../../zap/curve-settings.ts'
import { ALL_DOMAINS, isPrivateDomain, newPrivateDomain } from '../../zap/domains.ts'
import type { Handler } from './agent-port.ts'
import {
  type Admission,
  addsConflict,
  checkMember,
  checkRemainingMember,
  type Member,
  warnOfConflict,
} from './domain-warnings.ts'
import { DEFAULT_HANDLER_TIMEOUT_MS } from './options.ts'

/** The settings of one `curveServer` call. */
export interface ServerSettings {
  readonly source: KeySource
  readonly handler: Handler | null
}

/**
 * A server's handler: the original function, and a copy bound to the asynchronous context of `curveServer`.
 */
interface ServerHandler {
  readonly original: Handler
  readonly bound: Handler
}

type Keys = NonNullable<KeySource>
type Server = CurveServer<Keys, ServerHandler>

/** The maximum number of closed servers that keep their settings because they may still linger. */
const MAX_LINGERING_SERVERS = 1000

const domainsByContext = new WeakMap<Context, ServerDomains>()

/**
 * The settings of a context's `curveServer` sockets. The settings outlive the authenticator, so that a
 * new authenticator cannot bypass a server's handler.
 *
 * Open message ports keep this object alive. It therefore holds only a weak reference to the context,
 * so that the context can still be garbage-collected.
 */
export class ServerDomains {
  readonly #context: WeakRef<Context>
  /** The agent of the latest authenticator, which answers authentication requests in another thread. */
  #agent: ZapAgent | null = null
  readonly #settings = new CurveSettings<Keys, ServerHandler>({ keys: new Map() })
  readonly #lingeringDomains: string[] = []
  /** The `zapDomain` names of the open servers, and whether a conflict has been reported for each name. */
  readonly #names = new Map<string, { hasWarned: boolean }>()
  /** The servers whose `zapDomain` was changed after the call to `curveServer`. */
  readonly #renamed = new WeakSet<Server>()
  #isContextClosing = false
  readonly #onContextClose = (): void => {
    this.#isContextClosing = true
  }
  /** Checks only the new endpoint, so that a bind costs the same however many servers are open. */
  readonly #onEndpoint = (endpoint: CurveEndpoint): void => {
    if (endpoint.socket.context !== this.#checkedContext) return
    const name = this.#settings.serverOf(endpoint.domain)?.name ?? endpoint.domain
    const state = this.#names.get(name)
    if (!state) return
    const member = this.#toMember(endpoint)
    this.#checkMembers(name, [member])
    if (!state.hasWarned && addsConflict(member, this.#membersOf(name))) this.#checkName(name)
  }

  constructor(context: Context) {
    this.#context = new WeakRef(context)
    if (!context.closed) onDestroy(context.handle, this.#onContextClose)
  }

  /** Returns the handler of the server whose private domain is `domain`. */
  handlerOf(domain: string): Handler | null {
    return this.#settings.serverOf(domain)?.handler?.bound ?? null
  }

  /** Returns the commands that announce the servers and their handlers to a new agent. */
  serverCommands(): AgentSetting[] {
    return this.#settings.list().map((each) => serverCommand(each, null))
  }

  /**
   * Attaches the agent of a new authenticator. From now on, each domain's allowed clients are recorded here,
   * whether the authenticator or `zauth` sets them.
   */
  attach(agent: ZapAgent, settings: readonly AgentSetting[]): void {
    this.#agent = agent
    this.#settings.clearKeys()
    agent.onKeys = (domain, source) => this.#recordKeys(domain, source)
    for (const each of settings) if (each.do === 'curve') this.#recordKeys(each.domain, each.source)
  }

  #recordKeys(domain: string, source: KeySource): void {
    this.#settings.setKeys(domain, source)
    if (domain === ALL_DOMAINS || domain === '') for (const name of this.#names.keys()) this.#checkName(name)
    else if (this.#names.has(domain)) this.#checkName(domain)
  }

  /**
   * Whether all open CURVE servers would ignore a setting for the domain `name`. Can be true only while
   * at least one `curveServer` socket is open.
   */
  isBypassed(name: string): boolean {
    const own = this.#settings.list().filter(({ isOpen }) => isOpen)
    const fallsBack = (each: string) => !this.#settings.hasKeys(each) && !isPrivateDomain(each)
    const isReached = (each: string) => each === name || (name === ALL_DOMAINS && fallsBack(each))
    return own.length > 0 && !own.some((each) => each.name === name) && !this.#otherDomains().some(isReached)
  }

  /** Returns the domains of the open CURVE servers that `curveServer` has not set up. */
  #otherDomains(): string[] {
    const context = this.#context.deref()
    return (context ? ownedSockets(context.handle) : [])
      .filter((socket) => !domainNames.has(socket))
      .flatMap((socket) => zapServerOf(socket) ?? [])
      .filter(({ mechanism, domain }) => mechanism === 'CURVE' && !this.#settings.serverOf(domain))
      .map(({ domain }) => domain)
  }

  /**
   * Adds a server, and returns its private domain. `name` is the `zapDomain` that the program has set, or
   * null.
   */
  add(name: string | null, { source, handler }: ServerSettings): string {
    const domain = newPrivateDomain(name)
    const server: Server = {
      domain,
      name: name ?? domain,
      keys: source,
      handler: handler && { original: handler, bound: AsyncResource.bind(handler) },
      isOpen: true,
    }
    this.#agent?.execute(serverCommand(server, source))
    this.#settings.add(server)
    if (name !== null) this.#join(server)
    return domain
  }

  /** Returns the `zapDomain` that the program sees for the server whose private domain is `domain`. */
  nameOf(domain: string): string {
    return this.#settings.nameOf(domain)
  }

  /** Changes the `zapDomain` name of an open server. The server keeps its settings. */
  rename(domain: string, name: string): void {
    const server = this.#settings.serverOf(domain)
    if (!server || server.name === name) return
    this.#renamed.add(server)
    this.#update(server, { name, isOpen: true })
    this.#join(server)
  }

  /**
   * Removes a server's settings when its socket is closed. A lingering socket with outgoing connections
   * still authenticates peers while it delivers its queued messages. Its settings are therefore kept, but
   * no longer shared with other sockets. Only the latest `MAX_LINGERING_SERVERS` such servers are kept.
   */
  release(domain: string, linger: number | null): void {
    const server = this.#settings.serverOf(domain)
    if (server) this.#update(server, { name: server.name, isOpen: false })
    const connects = forgetRole({ mechanism: 'CURVE', domain }) === 'connects'
    if (connects && linger !== 0) this.#lingeringDomains.push(domain)
    else this.#retire(domain)
    if (this.#lingeringDomains.length > MAX_LINGERING_SERVERS)
      this.#retire(this.#lingeringDomains.shift() ?? '')
  }

  #retire(domain: string): void {
    this.#settings.remove(domain)
    this.#agent?.post({ do: 'retire', domain })
  }

  /** Records that a server was closed or has changed its `zapDomain`. */
  #update(server: Server, state: Pick<Server, 'name' | 'isOpen'>): void {
    const { domain, name } = server
    const before = this.#names.has(name) ? this.#admissionOf(name) : null
    this.#settings.update(domain, state)
    const command = { do: 'update', domain, ...state } as const
    // If other sockets may share this server's settings, block until the agent has applied the change.
    // Their next client must not be checked against the old settings
    if (this.#names.has(name) || state.isOpen) this.#agent?.tryExecute(command)
    else this.#agent?.post(command)
    if (this.#names.has(name) && this.#settings.listOpen(name).length === 0) this.#names.delete(name)
    if (this.#names.size === 0) curveEndpointListeners.delete(this.#onEndpoint)
    if (before) for (const each of this.#membersOf(name, [])) checkRemainingMember(each, name, before)
  }

  /** Checks the domain whose name a server has just got. */
  #join(server: Server): void {
    const { name } = server
    if (!this.#names.has(name)) this.#names.set(name, { hasWarned: false })
    curveEndpointListeners.add(this.#onEndpoint)

    const servers = this.#settings.listOpen(name)
    const isOldest = servers.length === 1
    if (isOldest || this.#renamed.has(server)) this.#checkName(name)
    else {
      // A further server has no endpoint yet, and changes the settings of no other socket
      const renamed = servers.filter((each) => this.#renamed.has(each))
      this.#checkMembers(name, this.#membersOf(name, renamed))
    }

    if (isOldest && this.#settings.keysOf(name) === null && this.#otherDomains().includes(name))
      warnOfAuthentication(
        `The option allow of curveServer also applies to another open socket with the zapDomain ${JSON.stringify(name)}, which had no allowed clients`,
      )
  }

  /**
   * Checks the open CURVE servers in the domain `name`. Warns if their settings differ, or if a server
   * accepts clients that the domain's keys or another server would reject.
   */
  #checkName(name: string): void {
    const members = [...this.#membersOf(name)]
    this.#checkMembers(name, members)
    const state = this.#names.get(name)
    if (state) state.hasWarned ||= warnOfConflict(name, members)
  }

  #checkMembers(name: string, members: Iterable<Member>): void {
    let admissions: Admission[] | undefined
    const servers = () =>
      (admissions ??= this.#settings.listOpen(name).map(({ domain }) => this.#admissionOf(domain)))
    for (const each of members) checkMember(each, { name, setting: this.#settings.keysOf(name), servers })
  }

  /** The ZeroMQ context whose endpoints are checked. It is null during shutdown. */
  get #checkedContext(): Pointer | null {
    return !this.#agent || this.#agent.closed || this.#isContextClosing || isExiting()
      ? null
      : this.#agent.context
  }

  /** Yields the endpoints of `servers`, and of the CURVE servers that have the domain `name` through options. */
  *#membersOf(name: string, servers = this.#settings.listOpen(name)): Generator<Member> {
    for (const { domain } of servers) yield* this.#endpointsOf(domain)
    if (!this.#settings.serverOf(name)) yield* this.#endpointsOf(name)
  }

  *#endpointsOf(domain: string): Generator<Member> {
    const context = this.#checkedContext
    if (context !== null) for (const each of curveEndpointsOf(context, domain)) yield this.#toMember(each)
  }

  #toMember(endpoint: CurveEndpoint): Member {
    const own = this.#settings.serverOf(endpoint.domain)
    const joined = own && (this.#renamed.has(own) ? 'after' : 'before')
    return { ...endpoint, ...this.#admissionOf(endpoint.domain), joined: joined ?? 'byOptions' }
  }

  #admissionOf(domain: string): Admission {
    const { keys, server } = this.#settings.resolve(domain)
    return { keys, handler: server?.handler?.original ?? null }
  }
}

function serverCommand({ domain, name, isOpen, handler }: Server, source: KeySource): AgentSetting {
  return { do: 'server', domain, name, isOpen, source, timeout: handler && DEFAULT_HANDLER_TIMEOUT_MS }
}

/** Returns a context's {@link ServerDomains}. The first call creates the instance. */
export function serverDomainsOf(context: Context): ServerDomains {
  const domains = domainsByContext.get(context) ?? new ServerDomains(context)
  domainsByContext.set(context, domains)
  return domains
}

/** Returns the open sockets of a context that authenticate their peers. */
export function listOpenServers(context: Context): ZapServer[] {
  return ownedSockets(context.handle).flatMap((socket) => zapServerOf(socket) ?? [])
}
