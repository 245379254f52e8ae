import type { Callable, VariadicKind } from '../binding/declaration.ts'

/** A function of CZMQ 2 or 3. */
export interface CompatFunction {
  /** The koffi prototype, used if the library exports the function. */
  prototype: string
  /** Always use `compose`, even if the library exports the function: for example, if koffi cannot call it. */
  alwaysCompose?: true
  /** `compose` checks its arguments itself, because the prototype cannot describe them. */
  checksArguments?: true
  variadic?: VariadicKind
  /** The implementation to use if the library does not export the function. */
  compose: Callable
}
