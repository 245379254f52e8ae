// biome-ignore lint/suspicious/noExplicitAny: the C prototype determines the actual types
export type Callable = (...args: any[]) => any

/** The kind of a function's variadic arguments, as named in the generator's notes. */
export type VariadicKind =
  | 'format'
  | 'strings'
  | 'string-refs'
  | 'matches'
  | 'pointers'
  | 'send'
  | 'recv'
  | 'bsend'
  | 'brecv'

/** The declaration of a function of `C`. */
export interface Declaration {
  readonly name: string
  readonly prototype: string
  /** The indexes of the callback parameters. */
  readonly callbacks: readonly number[]
  /** Whether the arguments go straight to C, so that a `const char *` can also be memory. */
  readonly isNative: boolean
  readonly variadic: VariadicKind | undefined
}
