// biome-ignore lint/suspicious/noExplicitAny: what a function takes and returns, its prototype says
export type Callable = (...args: any[]) => any

/** How a function's variable arguments are read, as the notes of the generator name it. */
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
  readonly variadic: VariadicKind | undefined
}
