import type { ZapServer } from '../records/zap-servers.ts'
import type { Pointer } from '../types.ts'
import type { AgentCommand } from './commands.ts'

/**
 * A summary of an authenticator's settings, kept in the thread that opened the authenticator. It serves to find
 * endpoints that they miss. It omits the settings made by `curveServer`, because they apply to a single socket.
 */
export class Restrictions {
  /** For each mechanism and domain: true if only listed clients are allowed, false if all are allowed. */
  readonly #hasList = new Map<string, boolean>()
  #hasAddresses = false
  #hasHandler = false
  #isConfigured = false

  /** Records a command. Returns whether it has changed a setting. */
  record(command: AgentCommand): boolean {
    if (command.do === 'allow' || command.do === 'deny') this.#hasAddresses = true
    else if (command.do === 'ask') this.#hasHandler = command.timeout !== null
    else if (command.do === 'curve' || command.do === 'plain') {
      const key = `${command.do.toUpperCase()} ${command.domain || '*'}`
      if (command.source === null) this.#hasList.delete(key)
      else this.#hasList.set(key, command.source !== 'any')
    } else if (command.do !== 'server') return false
    this.#isConfigured = true
    return command.do !== 'server'
  }

  /** Returns a copy that has recorded further commands. */
  with(commands: readonly AgentCommand[]): Restrictions {
    const copy = new Restrictions()
    for (const [key, hasList] of this.#hasList) copy.#hasList.set(key, hasList)
    copy.#hasAddresses = this.#hasAddresses
    copy.#hasHandler = this.#hasHandler
    copy.#isConfigured = this.#isConfigured
    for (const each of commands) copy.record(each)
    return copy
  }

  get hasAddresses(): boolean {
    return this.#hasAddresses
  }

  /** Whether there are address lists or a handler, which apply to the servers of all domains. */
  get hasSharedChecks(): boolean {
    return this.#hasAddresses || this.#hasHandler
  }

  /** Whether a server's own domain has a setting, so that the one for all domains does not apply. */
  hasOwnSetting({ mechanism, domain }: ZapServer): boolean {
    return this.#hasList.has(`${mechanism} ${domain}`)
  }

  /** Whether a client list applies to a server. A domain without a setting uses the setting for `'*'`. */
  hasList({ mechanism, domain }: ZapServer): boolean {
    return this.#hasList.get(`${mechanism} ${domain}`) ?? this.#hasList.get(`${mechanism} *`) ?? false
  }

  /** Whether the settings restrict who may connect to a server with this mechanism and domain. */
  appliesTo(server: ZapServer): boolean {
    // Without any setting, an authenticator rejects all CURVE clients
    if (!this.#isConfigured) return server.mechanism === 'CURVE'
    if (this.#hasHandler || this.hasList(server)) return true
    return this.#hasAddresses && this.#isMeantFor(server)
  }

  /** Whether the authenticator can accept a client of the server's mechanism. */
  #isMeantFor({ mechanism }: ZapServer): boolean {
    if (mechanism === 'NULL' || mechanism === 'GSSAPI') return true
    return this.#hasList.keys().some((key) => key.startsWith(mechanism))
  }
}

/** The restrictions of this thread's open authenticators, by ZeroMQ context. */
export const restrictionsByContext: Map<Pointer, Restrictions> = new Map()

/** The functions to call after the settings of an authenticator have changed. */
export const restrictionListeners: Set<() => void> = new Set()

/** The functions to call after a context has got an authenticator. */
export const authenticatorListeners: Set<(context: Pointer) => void> = new Set()

/** Records the new authenticator of a context. */
export function recordAuthenticator(context: Pointer): void {
  restrictionsByContext.set(context, new Restrictions())
  for (const listener of authenticatorListeners) listener(context)
}

/** Records commands that the authenticator of a context has carried out. */
export function recordRestrictions(context: Pointer, commands: readonly AgentCommand[]): void {
  const changes = commands.filter((each) => restrictionsByContext.get(context)?.record(each))
  if (changes.length > 0) for (const listener of restrictionListeners) listener()
}
