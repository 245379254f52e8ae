// Converts between Pyro's metadata, this package's introspection, and the members that `findMember` searches.
import { type Introspection, parametersOf } from '../interface/introspection.ts'
import { createAttributeMember, createMethodMember, type Member, type Members } from '../interface/members.ts'
import { malformed, namesIn } from './values/builder.ts'
import { type Dict, dict, isRecord, Tuple } from './values/python.ts'

/** A function is sent as an object whose only method has this name. */
export const CALL = 'call'
/** Pyro's default for a handshake and its reply. */
export const HELLO = 'hello'

const method = (name: string, oneway: boolean): Member =>
  createMethodMember(name, () => undefined, { oneway, args: [] })

/** All attributes are marked as writable, because the peer decides whether they can be set. */
function membersWith(methods: readonly Member[], attributes: readonly string[]): Members {
  const all = [...methods, ...attributes.map((each) => createAttributeMember(each, {}, true))]
  return new Map(all.map((each) => [each.name, each]))
}

export const FUNCTION_MEMBERS: Members = membersWith([method(CALL, false)], [])

export function membersOfMetadata(metadata: unknown): Members {
  if (!isRecord(metadata)) throw malformed('it has no metadata')
  const oneway = new Set(namesIn(metadata.oneway))
  const methods = namesIn(metadata.methods).map((each) => method(each, oneway.has(each)))
  return membersWith(methods, namesIn(metadata.attrs))
}

export function membersOfIntrospection({ methods, attributes }: Introspection): Members {
  const all = Object.entries(methods).map(([name, each]) => ({
    ...method(name, each.oneway),
    args: parametersOf(each),
  }))
  return membersWith(all, attributes)
}

export function metadataOf(members: Members | undefined): {
  oneway: string[]
  methods: string[]
  attrs: string[]
} {
  const names = (test: (member: Member) => boolean): string[] =>
    [...(members?.values() ?? [])].filter(test).map((each) => each.name)
  return {
    oneway: names((each) => each.oneway),
    methods: names((each) => each.kind === 'method'),
    attrs: names((each) => each.kind === 'attribute'),
  }
}

/** Serialises a proxy for Python. Without `members`, Python requests them when it connects. */
export function proxyObject(uri: string, members: Members | undefined): Dict {
  const { oneway, methods, attrs } = metadataOf(members)
  return dict({
    __class__: 'Pyro5.client.Proxy',
    state: new Tuple([uri, oneway, methods, attrs, HELLO, null]),
  })
}
