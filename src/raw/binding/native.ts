import type { NativeFunctions } from '../generated/index.ts'
import { bindDeclared } from './bind.ts'
import type { Callable } from './declaration.ts'

/**
 * The functions that the loaded library exports, each bound on first use. Modules such as those in `compat/`
 * call these instead of `C`. They cannot import `C`, because `C` is built from them.
 */
export const native: NativeFunctions = Object.create(new Proxy({}, { get: bindOnAccess })) as NativeFunctions

function bindOnAccess(_: object, name: string | symbol): Callable {
  const bound = bindDeclared(String(name))
  Object.defineProperty(native, name, { value: bound })
  return bound
}
