import type { Context } from '../../client/context.ts'
import { AccessDenied, ServiceNotFound } from '../../common/errors.ts'
import { LinearRegExp } from '../../common/linear-regexp.ts'
import type { Services } from '../../gateway/services.ts'
import { callable } from '../../interface/members.ts'
import { METRICS } from '../../services/metrics.ts'
import { NAMESERVER } from '../message.ts'
import { type TcpLocation, uriAt } from '../uri.ts'
import { namesIn } from '../values/builder.ts'
import { PyroObject, Tuple } from '../values/python.ts'
import { localTarget, type Target } from './target.ts'

export interface NamesOptions {
  readonly context: Context
  readonly services: Services
  /** Where the caller reaches the gateway. */
  readonly location: TcpLocation
  /** Whether the caller lacks the key. `locate_ns()` and `PYRONAME:` cannot send one. */
  readonly isAnonymous: boolean
}

/** For each name, the tags of each service that provides it. */
type Entries = Map<string, (readonly string[])[]>

/** Pyro's parameters. */
const METHODS = {
  ping: [],
  count: [],
  lookup: ['name', 'return_metadata?'],
  list: ['prefix?', 'regex?', 'return_metadata?'],
  yplookup: ['meta_all?', 'meta_any?', 'return_metadata?'],
  register: ['name', 'uri', 'safe?', 'metadata?'],
  remove: ['name?', 'prefix?', 'regex?'],
  set_metadata: ['name', 'metadata'],
} satisfies Record<keyof Names, string[]>

const MEMBERS = new Map(
  Object.entries(METHODS).map(([name, args]) => [name, callable(name, () => null, { args })]),
)

/** The object `Pyro.NameServer`: a read-only view of the interfaces that a gateway shows. */
export function namesTarget(options: NamesOptions): Target {
  return localTarget(NAMESERVER, new Names(options), MEMBERS)
}

class Names {
  readonly #options: NamesOptions

  constructor(options: NamesOptions) {
    this.#options = options
  }

  ping(): null {
    return null
  }

  async count(): Promise<number> {
    return (await this.#entries()).size
  }

  /** Without the key, every name has the same answer, which reveals nothing. */
  async lookup(name: unknown, withTags: unknown): Promise<unknown> {
    const { location, isAnonymous } = this.#options
    if (typeof name !== 'string') throw new TypeError('The name must be a string')
    const tags = isAnonymous ? [] : (await this.#entries(name)).get(name)
    if (!tags) throw new ServiceNotFound(`unknown name: ${name}`)
    const uri = new PyroObject('Pyro5.core.URI', {
      state: new Tuple(['PYRO', name, null, location.host, location.port]),
    })
    return withTags ? new Tuple([uri, new Set(tags.flat())]) : uri
  }

  async list(prefix: unknown, regex: unknown, withTags: unknown): Promise<unknown> {
    if (prefix && regex) throw new RangeError('Filter by prefix or by regex, not by both')
    const [start, pattern] = [prefix ?? '', regex ?? '']
    if (typeof start !== 'string' || typeof pattern !== 'string')
      throw new TypeError('The filter must be a string')
    const entries = await this.#entries()
    const expression = pattern === '' ? null : atStart(pattern)
    return this.#listed(entries, (name) => expression?.test(name) ?? name.startsWith(start), withTags)
  }

  async yplookup(all: unknown, any: unknown, withTags: unknown = true): Promise<unknown> {
    const [needed, wanted] = [namesIn(all ?? []), new Set(namesIn(any ?? []))]
    if (needed.length > 0 && wanted.size > 0) throw new RangeError('Use meta_all or meta_any, not both')
    const distinct = [...new Set(needed)]
    const matches = (tags: readonly string[]): boolean =>
      needed.length > 0
        ? distinct.every((each) => tags.includes(each))
        : tags.some((each) => wanted.has(each))
    return this.#listed(await this.#entries(), (_, tags) => tags.some(matches), withTags)
  }

  register(): never {
    throw new ServiceNotFound('This nameserver is a read-only view of the services of @czmq/remote')
  }

  remove(): never {
    return this.register()
  }

  set_metadata(): never {
    return this.register()
  }

  async #entries(only?: string): Promise<Entries> {
    const { context, services, isAnonymous } = this.#options
    if (isAnonymous) throw new AccessDenied("Names are listed only with the key: _pyroHandshake = {'key': …}")
    const entries: Entries = new Map([[NAMESERVER, []]])
    if (only === NAMESERVER) return entries
    for (const { interfaces, metadata } of await context.list(only === undefined ? {} : { interface: only }))
      for (const name of interfaces.filter((each) => services.shows(each))) {
        const tags = entries.get(name) ?? []
        entries.set(name, tags)
        // `PYROMETA:` chooses among all matches, and should not find the metrics of a service
        if (name !== METRICS) tags.push(metadata)
      }
    return entries
  }

  #listed(
    entries: Entries,
    test: (name: string, tags: (readonly string[])[]) => boolean,
    withTags: unknown,
  ): unknown {
    const found = [...entries].filter(([name, tags]) => test(name, tags))
    return new Map(
      found.map(([name, tags]) => {
        const uri = uriAt(name, this.#options.location)
        return [name, withTags ? new Tuple([uri, new Set(tags.flat())]) : uri]
      }),
    )
  }
}

/** As Python's `re.match`. */
function atStart(pattern: string): LinearRegExp {
  try {
    return new LinearRegExp(`^(?:${pattern})`)
  } catch (cause) {
    throw new ServiceNotFound((cause as Error).message, { cause })
  }
}
