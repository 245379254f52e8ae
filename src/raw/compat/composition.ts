import type { Callable, VariadicKind } from '../binding/declaration.ts'
import type { Pointer, Ref } from '../types.ts'

/** A function of `C` that is implemented in JavaScript. */
export interface CompatFunction {
  /** The prototype in koffi's syntax, against which the arguments are checked. */
  prototype: string
  /** Whether `compose` checks its own arguments, because the prototype cannot describe them. */
  checksArguments?: true
  variadic?: VariadicKind
  compose: Callable
}

/** Defines a destructor as CZMQ's are: it sets the reference to NULL, and does nothing if that is NULL already. */
export function defineDestructor<Name extends string>(
  name: string,
  destroy: (self: Pointer<Name>) => void,
): CompatFunction {
  return {
    prototype: `void ${name}(_Inout_ void ** self_p)`,
    compose: (ref: Ref<Pointer<Name>>) => {
      const self = ref[0]
      ref[0] = null
      if (self) destroy(self)
    },
  }
}
