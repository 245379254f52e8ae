import type { User } from '../interface/call-context.ts'
import type { Invocation } from '../interface/invocation.ts'
import { listMemberNames } from '../interface/member-names.ts'
import type { Link } from '../session/link.ts'
import type { ProvidedInterface } from './provided.ts'
import type { InterfaceMeta, Provider } from './provider.ts'
import type { Rules } from './rules.ts'

/**
 * Sends attribute names to a client, but only after one of the client's calls has been accepted. A
 * daemon that may deny calls uses this class to hide the names from unauthorised clients. The names
 * cannot be sent in the reply to HELLO, because token checks and hooks run only for calls.
 */
interface Report {
  /** The user for whom the rules were last checked. The calls of a session can have different users. */
  readonly user: User | null
  readonly names: ReadonlySet<string>
}

/**
 * Sends attribute names to a client after one of its calls has been accepted. Used if the daemon may
 * deny calls, so that unauthorised clients do not learn the names. The reply to HELLO would be too
 * early, because tokens are checked and hooks are run only for calls.
 */
export class AttributeReporter {
  readonly #provider: Provider
  readonly #rules: Rules<'call'>
  readonly #reports = new WeakMap<Link, WeakMap<ProvidedInterface, Report>>()

  constructor(provider: Provider, rules: Rules<'call'>) {
    this.#provider = provider
    this.#rules = rules
  }

  /**
   * Sends a client the names of the interface's attributes that the rules allow it to read. Called after all
   * hooks have accepted a call from that client.
   */
  report(link: Link, { interface: name, context }: Invocation): void {
    const provided = this.#provider.mayDenyCalls && link.wantsMembers && this.#provider.get(name ?? '')
    if (!provided) return
    const reports = this.#reports.getOrInsertComputed(link, () => new WeakMap())
    const previous = reports.get(provided)
    const { user, caller } = context
    if (previous?.user === user) return
    const names = new Set(previous?.names)
    // Attribute names are listed as `.name`, so no separator is needed after the interface name
    for (const each of listMemberNames(provided.members, 0))
      if (this.#rules.allows('call', provided.name + each, { key: caller.key, user })) names.add(each)
    reports.set(provided, { user, names })
    if (names.size > (previous?.names.size ?? 0))
      link.emit('HELLO', { meta: this.getReportedMeta(link, [provided.name]) })
  }

  /**
   * Returns the metadata of `interfaces`, including the attribute names that were reported to this client. An
   * interface is omitted if there is no report for it yet.
   */
  getReportedMeta(link: Link, interfaces: readonly string[]): Record<string, InterfaceMeta> {
    const entries = interfaces.flatMap((name): [string, InterfaceMeta][] => {
      const provided = this.#provider.get(name)
      const report = provided && this.#reports.get(link)?.get(provided)
      return report ? [[name, { ...this.#provider.metaFor(name, link), members: [...report.names] }]] : []
    })
    return Object.fromEntries(entries)
  }
}
