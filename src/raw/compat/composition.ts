import type { Callable, VariadicKind } from '../binding/declaration.ts'

/** A function of `C` that is implemented in JavaScript. */
export interface CompatFunction {
  /** The prototype in koffi's syntax, against which the arguments are checked. */
  prototype: string
  /** Whether `compose` checks its own arguments, because the prototype cannot describe them. */
  checksArguments?: true
  variadic?: VariadicKind
  compose: Callable
}
