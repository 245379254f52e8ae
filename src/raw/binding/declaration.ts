// biome-ignore lint/suspicious/noExplicitAny: the C prototype determines the actual types
export type Callable = (...args: any[]) => any

/**
 * How a function's variadic arguments are passed. The code generator assigns a kind to each variadic
 * function, and `variadic.ts` has a wrapper for each kind.
 */
export type VariadicKind =
  'format' | 'strings' | 'string-refs' | 'matches' | 'pointers' | 'send' | 'recv' | 'bsend' | 'brecv'

/** The declaration of a function of `C`. */
export interface Declaration {
  readonly name: string
  readonly prototype: string
  /** The indexes of the callback parameters. */
  readonly callbacks: readonly number[]
  /**
   * Whether the function is implemented in C rather than in JavaScript. Only then does a `const char *`
   * parameter accept bytes or a pointer as well as a string.
   */
  readonly isNative: boolean
  readonly variadic: VariadicKind | undefined
}
