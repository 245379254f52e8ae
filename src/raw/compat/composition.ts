import type { Callable, VariadicKind } from '../binding/declaration.ts'

/** A function of CZMQ 2 or 3, with a JavaScript implementation for libraries that do not export it. */
export interface CompatFunction {
  /** The koffi prototype, used if the library exports the function. */
  prototype: string
  /**
   * Whether to use `compose` even if the library exports the function, for example because koffi cannot call
   * it.
   */
  alwaysCompose?: true
  /** Whether `compose` checks its own arguments, because the prototype cannot describe them. */
  checksArguments?: true
  variadic?: VariadicKind
  /** The implementation to use if the library does not export the function. */
  compose: Callable
}
