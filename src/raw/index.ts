import { bindDeclared, isDeclared, isExported } from './binding/bind.ts'
import type { Callable } from './binding/declaration.ts'
import { bindLibc, isLibc, type LibcFunctions } from './binding/libc.ts'
import { bindComposed, type ComposedFunctions, isComposed } from './compat/index.ts'
import type { NativeFunctions } from './generated/index.ts'
import { type DataSymbols, dataProperty, dataSymbols } from './library/data-symbols.ts'

/** Every function of libczmq and libzmq, and those of CZMQ 2 and 3 that libczmq 4 dropped. */
export interface CFunctions extends NativeFunctions, ComposedFunctions, LibcFunctions, DataSymbols {}

/**
 * The unchecked functions, for the modules of this package, which check their own arguments. Programs get the
 * version in `checked.ts`. Each function is bound on first use, because binding all of them would take longer
 * than loading the rest of the package.
 */
export const C: CFunctions = Object.create(
  new Proxy({}, { get: bindOnAccess, has: isAvailable }),
) as CFunctions
for (const name of dataSymbols) Object.defineProperty(C, name, dataProperty(name))

/** Runs once per name, because the bound function is stored as an own property of `C`. */
function bindOnAccess(_: object, name: string | symbol): Callable | undefined {
  if (typeof name !== 'string') return undefined
  const bound = bindByName(name)
  if (bound) Object.defineProperty(C, name, { value: bound, enumerable: true })
  return bound
}

function bindByName(name: string): Callable | undefined {
  if (isComposed(name)) return bindComposed(name)
  if (isDeclared(name)) return bindDeclared(name)
  if (isLibc(name)) return bindLibc(name)
  return undefined
}

function isAvailable(_: object, name: string | symbol): boolean {
  if (typeof name !== 'string') return false
  return isComposed(name) || isLibc(name) || (isDeclared(name) && isExported(name))
}
