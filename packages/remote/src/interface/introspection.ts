import { resolveGetter } from './getters.ts'
import type { ValueDescription } from './json-schema.ts'
import type { Member, Members } from './members.ts'
import { describeValues, findOptionalArguments } from './value-description.ts'

/** The description of an interface that `introspect` returns. */
export interface Introspection {
  /** The name of the interface, such as `com.foo.stock`. */
  name: string
  /** Null if the interface has no version. */
  version: string | null
  /** The option `doc` of the interface, or an empty string. Each method has its own `docstring`. */
  docstring: string
  /** Further data that the interface declares. */
  data: Readonly<Record<string, unknown>>
  /** The methods, by name. */
  methods: Record<string, MethodDescription>
  /** The names of the attributes. */
  attributes: string[]
}

/** The description of a method in an {@link Introspection}. */
export interface MethodDescription {
  /** The names of the required arguments, in order. */
  required_arguments: string[]
  /** The names of the optional arguments, in order. */
  optional_arguments: string[]
  /** All arguments in their order. Present only if an optional argument comes before a required one. */
  order?: string[]
  /**
   * The name of the rest parameter, if there is one. In a call with named arguments, its value is an array.
   */
  rest?: string
  /**
   * Present if the method receives all arguments as one value (the option `raw`), and does not declare their
   * names.
   */
  raw?: true
  /** The names from the method's option `results`. */
  results: string[]
  /** The text of the method's option `doc`. */
  docstring: string
  /** For ZeroJSON 1.0: the names of the argument and the result that are sent as attachments. */
  attachments: { incoming: string | null; outgoing: string | null }
  /** Whether the method is declared as one-way, so that callers get no result. */
  oneway: boolean
  /** Whether the method is declared as safe to repeat. */
  idempotent: boolean
  /** The schemas of the arguments and the result; null if the method has none. */
  schema: ValueDescription | null
}

/**
 * Describes the members of an object, leaving `version`, `docstring` and `data` empty. It is asynchronous,
 * because finding the optional arguments may run asynchronous schemas.
 */
export async function describeMembers(name: string, members: Members): Promise<Introspection> {
  const resolved = [...members.values()].map(resolveGetter)
  for (const each of resolved.flatMap(findOptionalArguments)) if (typeof each !== 'boolean') await each
  const methods = resolved.filter((each) => each.kind === 'method')
  const attributes = resolved.filter((each) => each.kind === 'attribute')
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
  // An argument whose schema accepts `undefined` is listed as optional only if no required argument follows
  // it. ZeroJSON 1.0 clients assume that the required arguments come first
  const last = findOptionalArguments(method).findLastIndex((each) => each !== true)
  const args = (method.args ?? []).map((each, index) => (index > last ? { ...each, optional: true } : each))
  const rest = args.find((each) => each.rest)?.name
  const required = args.filter((each) => !each.optional).map((each) => each.name)
  const isMixed = args.slice(0, required.length).some((each) => each.optional)
  return {
    required_arguments: required,
    optional_arguments: args.filter((each) => each.optional).map((each) => each.name),
    ...(isMixed && { order: args.map((each) => each.name) }),
    ...(rest !== undefined && { rest }),
    ...(method.raw && !method.strict && { raw: true }),
    results: [...method.results],
    docstring: method.doc,
    attachments: { incoming: method.attachments[0], outgoing: method.attachments[1] },
    oneway: method.oneway,
    idempotent: method.idempotent,
    schema: describeValues(method),
  }
}
