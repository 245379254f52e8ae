// biome-ignore lint/suspicious/noExplicitAny: what a function takes and returns, its prototype says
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

/** How a function is declared. */
export interface Declaration {
  readonly name: string
  readonly prototype: string
  /** Which parameters are functions that C calls. */
  readonly callbacks: readonly number[]
  /** Whether the arguments go straight to C, so that a `const char *` can also be memory. */
  readonly isNative: boolean
  readonly variadic: VariadicKind | undefined
}
