import type { Callable } from '../binding/declaration.ts'
import { native } from '../binding/native.ts'
import { withContainerStrings } from './container-strings.ts'
import { withContainerCallbacks } from './containers.ts'
import { HANDLER_FUNCTIONS } from './handlers.ts'
import { markTracked, withDestructorReference } from './references.ts'

/**
 * Lets C call JavaScript functions. Callbacks that run on another thread cannot be JavaScript;
 * binding/callbacks.ts rejects them.
 */

const CONTAINER_FUNCTION = /^(z(list|hash)x?_|zconfig_execute$)/

/** Wraps a function if it takes, calls or ends JavaScript callbacks. */
export function withCallbacks(name: string, call: Callable): Callable {
  if (!CONTAINER_FUNCTION.test(name)) return HANDLER_FUNCTIONS[name]?.(call) ?? call
  const lookUp = name.startsWith('zhashx_') ? 'zhashx_lookup' : 'zhash_lookup'
  const find = withContainerCallbacks(lookUp, (self, key) => native[lookUp](self, key))
  return withContainerStrings(name, withContainerCallbacks(name, call), find)
}

/**
 * Prepares a function of `C`, which already checks its arguments, for use with containers. The program can
 * pass the result as a container's callback, or call it from such a callback.
 */
export function asCallback(name: string, prototype: string, checked: Callable): Callable {
  const callable = /\(_Inout_ void \*\* \w+\)$/.test(prototype) ? withDestructorReference(checked) : checked
  if (CONTAINER_FUNCTION.test(name) || name in HANDLER_FUNCTIONS) markTracked(callable)
  return callable
}
