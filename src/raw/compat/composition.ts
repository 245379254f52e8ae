import type { Callable, VariadicKind } from '../binding/declaration.ts'

/** A function of CZMQ 2 or 3. */
export interface CompatFunction {
  /** How koffi declares it, for a library that exports it. */
  prototype: string
  /** The library exports it, but koffi cannot call it. */
  isOurs?: true
  variadic?: VariadicKind
  /** What it does where the library does not export it. */
  compose: Callable
}
