import { AccessDenied, BadRequest, NameTaken, ServiceNotFound } from '../common/errors.ts'
import { findNearestName } from '../common/suggestions.ts'
import { current } from '../interface/call-context.ts'
import { method } from '../interface/expose.ts'
import type { NameAction, RuleSubject, Rules } from '../server/rules.ts'
import {
  LEASE,
  LONGEST_LEASE,
  type NameChange,
  type NameData,
  type NameFilter,
  type NameNews,
  type NameRecord,
  type NameserverApi,
  type Registering,
} from '../services/nameserver-api.ts'
import type { NetworkScope } from '../transport/network-scope.ts'
import { ChangeLogReader } from './change-log.ts'
import { hasGone } from './liveness.ts'
import {
  anchored,
  demanded,
  filtering,
  nameData,
  nameText,
  nameTexts,
  type Tags,
  tagged,
} from './name-filter.ts'
import { compareVersions } from './record-versions.ts'
import type { Draft, Registry } from './registry.ts'

/** A record in PyCOM's format. */
interface Brief {
  service: string
  address: string
  interfaces: string[]
}

/** The methods of {@link NameserverApi}, any of which may return a promise. */
type Answering = {
  [Name in keyof NameserverApi]: (
    ...args: Parameters<NameserverApi[Name]>
  ) => ReturnType<NameserverApi[Name]> | Promise<ReturnType<NameserverApi[Name]>>
}

type Matches = (record: NameRecord) => boolean

export interface NamesServiceOptions {
  registry: Registry
  rules: Rules<NameAction>
  /** Whether CURVE authenticates callers. Otherwise, each service states its own key when it registers. */
  hasKeys: boolean
  /** The part of the network from which callers can connect. */
  askers: NetworkScope
  /** Resolves when all peer nameservers have sent their records, or have failed to respond. */
  ready: Promise<void>
  /** Returns the number of peer nameservers, and how many of them are connected. */
  peers: () => { peers: number; heard: number }
}

/** The remote methods of a nameserver. */
export class NamesService implements Answering {
  readonly #registry: Registry
  readonly #rules: Rules<NameAction>
  readonly #hasKeys: boolean
  readonly #askers: NetworkScope
  readonly #ready: Promise<void>
  readonly #peers: NamesServiceOptions['peers']
  readonly #began = Date.now()

  constructor({ registry, rules, hasKeys, askers, ready, peers }: NamesServiceOptions) {
    this.#registry = registry
    this.#rules = rules
    this.#hasKeys = hasKeys
    this.#askers = askers
    this.#ready = ready
    this.#peers = peers
  }

  @method({ args: [], idempotent: true })
  stat(): { services: number; interfaces: number; uptime: number; peers: number; heard: number } {
    const records = this.#registry.list()
    const interfaces = new Set(records.flatMap((each) => each.interfaces))
    const uptime = Date.now() - this.#began
    return { services: records.length, interfaces: interfaces.size, uptime, ...this.#peers() }
  }

  @method({ args: ['address', 'interfaces', 'service', 'options?'], idempotent: true })
  async register(
    address: string | string[],
    interfaces: string[],
    service: string,
    options: Registering = {},
  ): Promise<object> {
    const addresses = placesIn(typeof address === 'string' ? [address] : address)
    const wanted = nameTexts('interfaces', interfaces)
    nameText('service', service)
    const asker = this.#whoAsks()
    this.#demand('register', [service, ...wanted], asker)
    const lease = leaseOf(options)
    const draft: Draft = {
      service,
      address: addresses,
      ...(options?.legacyAddress && { legacyAddress: nameText('legacyAddress', options.legacyAddress) }),
      interfaces: wanted,
      metadata: nameTexts('metadata', options?.metadata ?? []),
      ...(options?.data && { data: nameData(options.data) }),
      key: this.#hasKeys ? asker.key : (options?.key ?? null),
      boot: String(options?.boot ?? ''),
      expires: Date.now() + lease,
      lease,
    }
    const isExclusive = options?.exclusive === true
    const gone = await this.#whoHasGone(draft)
    await this.#registry.put(service, (old) => {
      const isFree =
        !old ||
        this.#mayReplace(old, draft, isExclusive) ||
        (gone && !compareVersions(old.version, gone.version))
      if (!isFree) throw refusal(service, options, this.#rules.allows('lookup', service, asker) ? old : null)
      if (!old?.tagged || old.boot !== draft.boot) return draft
      return { ...draft, metadata: old.metadata, ...(old.data && { data: old.data }), tagged: true }
    })
    return {}
  }

  #demand(action: NameAction, names: readonly string[], asker: RuleSubject): void {
    const refused = names.find((each) => !this.#rules.allows(action, each, asker))
    if (refused !== undefined) throw new AccessDenied(`The caller may not ${action} ${refused}`)
  }

  /**
   * Returns the matching records that the caller may see. `candidates` narrows the search; by default, all
   * records are tested.
   */
  async #visible(matches: Matches, some?: () => NameRecord[]): Promise<NameRecord[]> {
    await this.#ready
    return this.#shown(this.#whoAsks(), some?.() ?? this.#registry.list(), matches)
  }

  /**
   * Returns the matching records, without the services and interfaces that the rules hide from the caller.
   * Rules are evaluated only for matching records, which must then match again without their hidden
   * interfaces.
   */
  #shown(asker: RuleSubject, records: readonly NameRecord[], matches: Matches): NameRecord[] {
    const found = records.filter(matches)
    return this.#rules.hasRules ? this.#allowed(asker, found).filter(matches) : found
  }

  #allowed(asker: RuleSubject, records: readonly NameRecord[]): NameRecord[] {
    const mayKnow = (name: string): boolean => this.#rules.allows('lookup', name, asker)
    return records.flatMap((record) => {
      if (!mayKnow(record.service)) return []
      const interfaces = record.interfaces.filter(mayKnow)
      return interfaces.length > 0 || record.interfaces.length === 0 ? [{ ...record, interfaces }] : []
    })
  }

  @method({ args: ['interface', 'service?'], idempotent: true })
  async locate(interfaceName: string, service?: string | null): Promise<Brief> {
    const found = (await this.lookup(nameText('interface', interfaceName))).filter(
      (each) => (service ?? each.service) === each.service,
    )
    const one = found[Math.floor(Math.random() * found.length)]
    if (!one) throw new ServiceNotFound('Service not found')
    return brief(one)
  }

  @method({ args: ['interface?', 'service?'], idempotent: true })
  async list_services(interfaceName?: string | null, service?: string | null): Promise<Brief[]> {
    const [byInterface, byService] = [await anchored(interfaceName), await anchored(service)]
    const records = await this.#visible(
      (each) => byService(each.service) && each.interfaces.some(byInterface),
    )
    return records.map(brief)
  }

  @method({ args: ['service', 'boot?'], idempotent: true })
  async unregister(service: string, boot?: string): Promise<boolean> {
    const asker = this.#whoAsks()
    return this.#registry.delete(nameText('service', service), (old) => {
      if (boot !== undefined && old.boot !== boot) return false
      if (this.#hasKeys) this.#demandOwn(old, asker)
      return true
    })
  }

  @method({ args: ['filter'], idempotent: true })
  async remove(filter: NameFilter): Promise<string[]> {
    const matches = await filtering(demanded(filter))
    const asker = this.#whoAsks()
    const removed: string[] = []
    for (const { service } of await this.list(filter)) {
      const isGone = await this.#registry.delete(
        service,
        (old) => matches(old) && (!this.#hasKeys || this.#isOwn(old, asker)),
      )
      if (isGone) removed.push(service)
    }
    return removed
  }

  /** Returns the identity of the caller. With CURVE, rejects a caller without a key. */
  #whoAsks(): RuleSubject {
    const { caller, user } = current()
    if (this.#hasKeys && caller.key === null) throw new AccessDenied('The caller has no key')
    return { key: caller.key, user }
  }

  /**
   * Whether a registration may replace the old record. With CURVE, it needs the same key, and with
   * `exclusive` also the same process. Without CURVE, it needs the same process or, as in PyCOM, the same
   * address.
   */
  #mayReplace(old: NameRecord, draft: Draft, isExclusive: boolean): boolean {
    if (this.#hasKeys) return old.key === draft.key && (!isExclusive || old.boot === draft.boot)
    return (old.boot !== '' && old.boot === draft.boot) || old.address[0] === draft.address[0]
  }

  /**
   * Returns the old record if its owner has exited without unregistering. With CURVE this is not checked,
   * because a restarted service proves its ownership with its key.
   */
  async #whoHasGone(draft: Draft): Promise<NameRecord | undefined> {
    const old = this.#registry.get(draft.service)
    if (!old || this.#hasKeys || this.#mayReplace(old, draft, false)) return undefined
    return (await hasGone(old.address, this.#askers)) ? old : undefined
  }

  /**
   * Whether the caller owns a record, or a rule allows it to manage the record. Without rules, only the owner
   * may.
   */
  #isOwn({ service, key }: NameRecord, asker: RuleSubject): boolean {
    return key === asker.key || (this.#rules.hasRules && this.#rules.allows('manage', service, asker))
  }

  #demandOwn(record: NameRecord, asker: RuleSubject): void {
    if (!this.#isOwn(record, asker))
      throw new AccessDenied(
        `The service ${record.service} was registered with another key. Use that key, or allow 'manage' in the nameserver's rules`,
      )
  }

  @method({ args: ['name'], idempotent: true })
  async lookup(name: string): Promise<NameRecord[]> {
    const matches = ({ interfaces, service }: NameRecord): boolean =>
      interfaces.includes(name) || service === name
    return this.#visible(matches, () => this.#registry.named(name))
  }

  @method({ args: ['name'], idempotent: true })
  async nearest(name: string): Promise<string | null> {
    await this.#ready
    const asker = this.#whoAsks()
    const mayKnow = (each: string): boolean =>
      this.#shown(asker, this.#registry.named(each), () => true).some(
        ({ interfaces, service }) => interfaces.includes(each) || service === each,
      )
    return findNearestName(nameText('name', name), this.#registry.names(), mayKnow) ?? null
  }

  @method({ args: ['filter?'], idempotent: true })
  async list(filter?: NameFilter): Promise<NameRecord[]> {
    return this.#visible(await filtering(filter), () => this.#candidates(filter))
  }

  /** Returns a superset of the records that match a filter, using the index if possible. */
  #candidates(filter: NameFilter | undefined | null): NameRecord[] {
    const name = filter?.interface
    return name === undefined ? this.#registry.list() : this.#registry.providing(name)
  }

  @method({ args: ['tags'], idempotent: true })
  async yplookup(tags: Tags): Promise<NameRecord[]> {
    const matches = tagged(tags ?? {})
    const { all = [], any } = tags
    const some = all.length > 0 ? all.slice(0, 1) : any
    return this.#visible(matches, some && (() => this.#registry.tagged(some)))
  }

  @method({ args: ['service', 'metadata', 'data?'], idempotent: true })
  async set_metadata(service: string, metadata: string[], data?: NameData): Promise<NameRecord> {
    const asker = this.#whoAsks()
    const tags = nameTexts('metadata', metadata)
    const also = data && { data: nameData(data) }
    return this.#registry.put(nameText('service', service), (old) => {
      if (!old) throw new ServiceNotFound(`There is no service ${service}`)
      if (this.#hasKeys || old.key !== null) this.#demandOwn(old, asker)
      return { ...old, metadata: tags, ...also, tagged: true }
    })
  }

  @method({ args: ['filter?'] })
  async watch(filter?: NameFilter): Promise<AsyncIterableIterator<NameChange>> {
    const pick = this.#picking(filter, await filtering(filter))
    const first = pick.records().map((record) => ({ type: 'registered' as const, record }))
    const { changes } = this.#registry
    return new ChangeLogReader(
      changes,
      changes.end,
      (items) => {
        if (!items) throw new BadRequest('The watcher has fallen too far behind')
        return pick.changes(items)
      },
      first,
    )
  }

  @method({ args: ['filter?', 'after?'] })
  async follow(filter?: NameFilter | null, after?: string): Promise<AsyncIterableIterator<NameNews>> {
    const { changes, id } = this.#registry
    const pick = this.#picking(filter, await filtering(filter))
    const at = (position: number): string => `${id}/${position}`
    const all = (): NameNews => ({ type: 'all', records: pick.records(), at: at(changes.end) })
    const from = after?.startsWith(`${id}/`) ? Number(after.slice(id.length + 1)) : Number.NaN
    const isKept = changes.after(from) !== null
    return new ChangeLogReader<NameChange, NameNews>(
      changes,
      isKept ? from : changes.end,
      (items, end) => {
        if (!items) return [all()]
        return items.flatMap((each, index) =>
          pick.changes([each]).map((change) => ({ ...change, at: at(end - items.length + index + 1) })),
        )
      },
      isKept ? [] : [all()],
    )
  }

  /**
   * Returns functions that select the records and changes that match a filter and are visible to the caller.
   */
  #picking(
    filter: NameFilter | undefined | null,
    matches: Matches,
  ): {
    records: () => NameRecord[]
    changes: (items: readonly NameChange[]) => NameChange[]
  } {
    const asker = this.#whoAsks()
    return {
      records: () => this.#shown(asker, this.#candidates(filter), matches),
      changes: (items) =>
        items.flatMap(({ type, record }) =>
          this.#shown(asker, [record], matches).map((shown) => ({ type, record: shown })),
        ),
    }
  }

  @method({ args: [], idempotent: true })
  async count(): Promise<number> {
    return (await this.#visible(() => true)).length
  }
}

/**
 * Creates the error for a name that is taken. `old` is the current record, or null if the caller may not see
 * it.
 */
function refusal(service: string, options: Registering, old: NameRecord | null): Error {
  const where = old === null ? '' : `, ${old.address.join(' and ')}`
  const text = `The service ${service} is registered at another address${where}. Stop the program there, or start this one with another name as the option service`
  return options?.safe === true ? new NameTaken(text) : new AccessDenied(text)
}

/** Validates the addresses of a service, because clients could not connect to a malformed one. */
function placesIn(addresses: unknown): string[] {
  const list = nameTexts('address', addresses)
  const wrong = list.find((each) => !/^(tcp|ipc|inproc):\/\/./.test(each))
  if (wrong !== undefined) throw new BadRequest(`'${wrong}' is not an address such as tcp://10.0.0.2:2013`)
  return list
}

function leaseOf(options: Registering | undefined): number {
  const lease = Number(options?.lease ?? LEASE)
  return lease > 0 ? Math.min(lease, LONGEST_LEASE) : LEASE
}

function brief({ service, address, legacyAddress, interfaces }: NameRecord): Brief {
  return { address: legacyAddress ?? address[0] ?? '', service, interfaces }
}
