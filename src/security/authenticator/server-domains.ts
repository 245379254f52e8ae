import { AsyncResource } from 'node:async_hooks'
import { isDeepStrictEqual } from 'node:util'
import { ownedSockets } from '../../handles/handle.ts'
import type { ZapAgent } from '../../raw/threads/zap-agent.ts'
import type { AgentSetting, KeySource } from '../../raw/threads/zap-commands.ts'
import { forgetRole, type ZapServer, zapServerOf } from '../../raw/threads/zap-servers.ts'
import type { Context } from '../../sockets/context/index.ts'
import { ALL_DOMAINS, isPrivateDomain } from '../../zap/domains.ts'
import type { Handler } from './agent-port.ts'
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

/** The maximum number of closed servers that keep their settings because they may still linger. */
const MAX_LINGERING_SERVERS = 1000

const domainsByContext = new WeakMap<Context, ServerDomains>()

/**
 * The CURVE settings of a context's ZAP domains. They outlive the authenticator, so that the next
 * authenticator cannot bypass a server's handler. Open message ports keep this object alive, so it must not
 * reference the context; otherwise the context could not be garbage-collected.
 */
export class ServerDomains {
  /** The agent of the latest authenticator, which answers authentication requests in another thread. */
  #agent: ZapAgent | null = null
  /** The allowed clients, by domain. */
  readonly #sources = new Map<string, KeySource>()
  /** The domains that `curveServer` has configured, and their handlers. */
  readonly #handlers = new Map<string, ServerHandler | null>()
  readonly #lingeringDomains: string[] = []

  /** Returns the handler of the server in a domain. */
  handlerOf(domain: string): Handler | null {
    return this.#handlers.get(domain)?.bound ?? null
  }

  /** Returns the commands that announce the servers and their handlers to a new agent. */
  serverCommands(): AgentSetting[] {
    return [...this.#handlers.keys()].map((domain) => this.#serverCommand(domain))
  }

  #serverCommand(domain: string): AgentSetting {
    return { do: 'server', domain, timeout: this.handlerOf(domain) && DEFAULT_HANDLER_TIMEOUT_MS }
  }

  /**
   * Attaches the agent of a new authenticator, and tracks its allowed clients, including those set through
   * `zauth`.
   */
  attach(agent: ZapAgent, settings: readonly AgentSetting[]): void {
    this.#agent = agent
    agent.onKeys = (domain, source) => this.#recordSource(domain, source)
    for (const each of settings) if (each.do === 'curve') this.#recordSource(each.domain, each.source)
  }

  #recordSource(domain: string, source: KeySource): void {
    if (source === null) this.#sources.delete(domain || ALL_DOMAINS)
    else this.#sources.set(domain || ALL_DOMAINS, source)
  }

  /** Whether any allowed clients are set for a domain. */
  hasSource(domain: string): boolean {
    return this.#sources.has(domain) || this.#sources.has(ALL_DOMAINS)
  }

  /**
   * Compares new settings with the current ones of a domain. Returns the name of the `curveServer` option
   * that differs, or null if the new settings would not change who may connect.
   */
  changedOption(domain: string, { source, handler }: ServerSettings): 'allow' | 'handler' | null {
    const current = this.#sources.get(domain) ?? this.#sources.get(ALL_DOMAINS)
    const isConfigured = current !== undefined || this.#handlers.has(domain)
    if (isConfigured && !isDeepStrictEqual(current, source)) return 'allow'
    return (this.#handlers.get(domain)?.original ?? null) === handler ? null : 'handler'
  }

  /**
   * Whether a setting for `domain` would have no effect on any CURVE server in `servers`. Always false if
   * `curveServer` has configured none of these servers.
   */
  isBypassed(domain: string, servers: readonly ZapServer[]): boolean {
    const domains = servers.filter(({ mechanism }) => mechanism === 'CURVE').map((each) => each.domain)
    const fallsBack = (each: string) => each === '' || !(this.#sources.has(each) || isPrivateDomain(each))
    const isReached = (each: string) => each === domain || (domain === ALL_DOMAINS && fallsBack(each))
    return domains.some((each) => this.#handlers.has(each)) && !domains.some(isReached)
  }

  /**
   * Configures a server's domain. The handler is set before the keys, so that no client is accepted before
   * the handler can check it.
   */
  configure(domain: string, { source, handler }: ServerSettings): void {
    this.#handlers.set(domain, handler && { original: handler, bound: AsyncResource.bind(handler) })
    this.#agent?.execute(this.#serverCommand(domain))
    this.#agent?.execute({ do: 'curve', domain, source })
  }

  /**
   * Removes the settings of a domain that `curveServer` created for one socket, when that socket is closed.
   * If the socket connects and lingers, the settings are kept, because it still authenticates peers while it
   * delivers its queued messages. Only the latest `MAX_LINGERING_SERVERS` such domains are kept.
   */
  release(domain: string, linger: number | null): void {
    const connects = forgetRole({ mechanism: 'CURVE', domain }) === 'connects'
    if (connects && linger !== 0) this.#lingeringDomains.push(domain)
    else this.#retire(domain)
    for (const each of this.#lingeringDomains.splice(
      0,
      this.#lingeringDomains.length - MAX_LINGERING_SERVERS,
    ))
      this.#retire(each)
  }

  #retire(domain: string): void {
    this.#sources.delete(domain)
    this.#handlers.delete(domain)
    this.#agent?.post({ do: 'retire', domain })
  }
}

/** Returns the settings of a context's domains. */
export function serverDomainsOf(context: Context): ServerDomains {
  const domains = domainsByContext.get(context) ?? new ServerDomains()
  domainsByContext.set(context, domains)
  return domains
}

/** Returns the open sockets of a context that authenticate their peers. */
export function listOpenServers(context: Context): ZapServer[] {
  return ownedSockets(context.handle).flatMap((socket) => zapServerOf(socket) ?? [])
}
