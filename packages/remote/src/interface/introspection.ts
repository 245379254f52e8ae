import { describeValues, type ValueDescription } from './json-schema.ts'
import type { Member, Members } from './members.ts'

/** The description of an interface that `introspect` returns. */
export interface Introspection {
  name: string
  /** Null if the interface has none. */
  version: string | null
  docstring: string
  /** Further data that the interface declares. */
  data: Readonly<Record<string, unknown>>
  methods: Record<string, MethodDescription>
  attributes: string[]
}

/** The description of a method in an {@link Introspection}. */
export interface MethodDescription {
  required_arguments: string[]
  optional_arguments: string[]
  /** All arguments in their order. Present only if an optional argument comes before a required one. */
  order?: string[]
  results: string[]
  docstring: string
  attachments: { incoming: string | null; outgoing: string | null }
  oneway: boolean
  idempotent: boolean
  /** The schemas of its arguments and result; null if it has none. */
  schema: ValueDescription | null
}

/** Describes an object that has only members: no version, documentation or data. */
export function describeMembers(name: string, members: Members): Introspection {
  const methods = [...members.values()].filter((each) => each.kind === 'method')
  const attributes = [...members.values()].filter((each) => each.kind === 'attribute')
  return {
    name,
    version: null,
    docstring: '',
    data: {},
    methods: Object.fromEntries(methods.map((each) => [each.name, describeMethod(each)])),
    attributes: attributes.map((each) => each.name),
  }
}

function describeMethod(method: Member): MethodDescription {
  const args = method.args ?? []
  const required = args.filter((each) => !each.optional).map((each) => each.name)
  const isMixed = args.slice(0, required.length).some((each) => each.optional)
  return {
    required_arguments: required,
    optional_arguments: args.filter((each) => each.optional).map((each) => each.name),
    ...(isMixed && { order: args.map((each) => each.name) }),
    results: [...method.results],
    docstring: method.doc,
    attachments: { incoming: method.attachments[0], outgoing: method.attachments[1] },
    oneway: method.oneway,
    idempotent: method.idempotent,
    schema: describeValues(method),
  }
}
