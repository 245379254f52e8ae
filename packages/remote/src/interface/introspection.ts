import type { ValueDescription } from './json-schema.ts'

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
  results: string[]
  docstring: string
  attachments: { incoming: string | null; outgoing: string | null }
  oneway: boolean
  idempotent: boolean
  /** The schemas of its arguments and result; null if it has none. */
  schema: ValueDescription | null
}
