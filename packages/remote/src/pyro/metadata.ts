// Converts between three descriptions of an object's methods and attributes: Pyro's metadata, this package's
// `Introspection`, and the `Members` map.
import { resolveGetter } from '../interface/getters.ts'
import type { Introspection } from '../interface/introspection.ts'
import { createAttributeMember, createMethodMember, type Member, type Members } from '../interface/members.ts'
import { parametersOf } from '../interface/parameters.ts'
import { createMalformedError, toStringList } from './values/builder.ts'
import { type Dict, dict, isRecord, Tuple } from './values/python.ts'

/** A function is sent as an object whose only method has this name. */
export const CALL_METHOD = 'call'
/** Pyro's default for a handshake and its reply. */
export const DEFAULT_HANDSHAKE = 'hello'

const declareMethod = (name: string, oneway: boolean): Member =>
  createMethodMember(name, () => undefined, { oneway, args: [] })

/**
 * Builds the members of a Pyro object. All attributes are marked as settable, because the peer decides
 * whether they can be set.
 */
function buildMembers(methods: readonly Member[], attributes: readonly string[]): Members {
  const members = [...methods, ...attributes.map((each) => createAttributeMember(each, {}, true))]
  return new Map(members.map((each) => [each.name, each]))
}

export const FUNCTION_MEMBERS: Members = buildMembers([declareMethod(CALL_METHOD, false)], [])

export function membersFromMetadata(metadata: unknown): Members {
  if (!isRecord(metadata)) throw createMalformedError('it has no metadata')
  const oneway = new Set(toStringList(metadata.oneway))
  const methods = toStringList(metadata.methods).map((each) => declareMethod(each, oneway.has(each)))
  return buildMembers(methods, toStringList(metadata.attrs))
}

export function membersFromIntrospection({ methods, attributes }: Introspection): Members {
  const members = Object.entries(methods).map(([name, each]) => ({
    ...declareMethod(name, each.oneway),
    args: parametersOf(each),
  }))
  return buildMembers(members, attributes)
}

export function toMetadata(members: Members | undefined): {
  oneway: string[]
  methods: string[]
  attrs: string[]
} {
  const names = (test: (member: Member) => boolean): string[] =>
    [...(members?.values() ?? [])]
      .map(resolveGetter)
      .filter(test)
      .map((each) => each.name)
  return {
    oneway: names((each) => each.oneway),
    methods: names((each) => each.kind === 'method'),
    attrs: names((each) => each.kind === 'attribute'),
  }
}

/**
 * Serialises a proxy for Python. If `members` is undefined, Python requests the list of members when it
 * connects.
 */
export function serialiseProxy(uri: string, members: Members | undefined): Dict {
  const { oneway, methods, attrs } = toMetadata(members)
  return dict({
    __class__: 'Pyro5.client.Proxy',
    state: new Tuple([uri, oneway, methods, attrs, DEFAULT_HANDSHAKE, null]),
  })
}
