import { bindDeclared, isDeclared, isExported } from './binding/bind.ts'
import type { Callable } from './binding/declaration.ts'
import { bindLibc, isLibc, type LibcFunctions } from './binding/libc.ts'
import { type ComposedFunctions, compositionOf, isComposed } from './compat/index.ts'
import type { NativeFunctions } from './generated/index.ts'
import { interruptProperty } from './io/interrupts.ts'
import { type DataSymbols, dataSymbols } from './library/data-symbols.ts'
import { library } from './library/library.ts'
import type { Pointer } from './types.ts'

/** Every function of libczmq and libzmq, and those of CZMQ 2 and 3 that libczmq 4 dropped. */
export interface CFunctions extends NativeFunctions, ComposedFunctions, LibcFunctions, DataSymbols {
  /**
   * C: `zactor_t *zactor_new(zactor_fn task, void *args)`. The caller owns the result. Blocks until the task
   * has signalled. A JavaScript task is a function or a URL, as for `zactor.new`, and receives a pointer to
   * its pipe.
   */
  zactor_new<Args = null>(
    task: ((pipe: Pointer<'zsock_t'>, args: Args) => unknown) | URL,
    args: Args,
  ): Pointer<'zactor_t'>
  /** Starts an actor written in C, for example `C.zactor_new(C.zproxy, null)`. */
  zactor_new(...args: Parameters<NativeFunctions['zactor_new']>): Pointer<'zactor_t'>
  /**
   * C: `void zactor_set_destructor(zactor_t *self, zactor_destructor_fn destructor)`. Draft API. An actor
   * with a JavaScript task can have a JavaScript destructor.
   */
  zactor_set_destructor(self: Pointer<'zactor_t'>, destructor: (self: Pointer<'zactor_t'>) => unknown): void
  /** Sets a destructor written in C. */
  zactor_set_destructor(...args: Parameters<NativeFunctions['zactor_set_destructor']>): void
}

/**
 * The C functions without argument checks. Only this package's own modules use them, and those check their
 * arguments themselves. Programs get the `C` of `checked.ts` instead. Each function is bound on first use,
 * because binding all of them would take longer than loading the rest of the package.
 */
export const C: CFunctions = Object.create(
  new Proxy({}, { get: bindOnAccess, has: isAvailable }),
) as CFunctions
for (const name of dataSymbols) Object.defineProperty(C, name, interruptProperty(name))

/** Runs once per name, because the bound function is stored as an own property of `C`. */
function bindOnAccess(_: object, name: string | symbol): Callable | undefined {
  if (typeof name !== 'string') return undefined
  const bound = bindByName(name)
  if (bound) Object.defineProperty(C, name, { value: bound, enumerable: true })
  return bound
}

function bindByName(name: string): Callable | undefined {
  const composition = compositionOf(name)
  if (composition) {
    // Report a missing library at the first call, even if that call does not need it yet
    library()
    return composition.compose
  }
  if (isDeclared(name)) return bindDeclared(name)
  if (isLibc(name)) return bindLibc(name)
  return undefined
}

function isAvailable(_: object, name: string | symbol): boolean {
  if (typeof name !== 'string') return false
  return isComposed(name) || isLibc(name) || (isDeclared(name) && isExported(name))
}
