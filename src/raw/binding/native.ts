import type { NativeFunctions } from '../generated/index.ts'
import { bindDeclared } from './bind.ts'
import type { Callable } from './declaration.ts'

/**
 * The library's own functions, bound on first use. The compatibility functions call these, because `C` is in
 * a higher layer.
 */
export const native: NativeFunctions = Object.create(new Proxy({}, { get: bindOnAccess })) as NativeFunctions

function bindOnAccess(_: object, name: string | symbol): Callable {
  const bound = bindDeclared(String(name))
  Object.defineProperty(native, name, { value: bound })
  return bound
}
