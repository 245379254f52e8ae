import { bind, isExported } from '../binding/bind.ts'
import type { Callable } from '../binding/declaration.ts'
import { allCompositions } from './all-classes.ts'
import type { CompatFunction } from './composition.ts'
import { type VaListFunctions, vaLists } from './va-lists.ts'
import type { ZauthCompatFunctions } from './zauth.ts'
import type { ZbeaconCompatFunctions } from './zbeacon.ts'
import type { ZcertstoreCompatFunctions } from './zcertstore.ts'
import { type ZctxFunctions, zctx } from './zctx.ts'
import type { ZmonitorCompatFunctions } from './zmonitor.ts'
import type { ZproxyCompatFunctions } from './zproxy.ts'
import { type ZsocketFunctions, zsocket } from './zsocket.ts'
import type { ZsocketOptionFunctions } from './zsocket-option-functions.ts'
import type { ZsockoptFunctions } from './zsockopt.ts'

/**
 * Functions of CZMQ 2 and 3 that libczmq 4 does not export, made of those that it does. If the loaded library exports one, that is used.
 * Every `zctx_t` is a ZeroMQ context of its own, made with its first socket; its linger overrides that of its sockets when they are closed.
 * Functions with a `va_list`, which only C can make, take an array.
 */
export interface ComposedFunctions
  extends ZctxFunctions,
    ZsocketFunctions,
    ZsocketOptionFunctions,
    ZsockoptFunctions,
    ZauthCompatFunctions,
    ZbeaconCompatFunctions,
    ZcertstoreCompatFunctions,
    ZproxyCompatFunctions,
    ZmonitorCompatFunctions,
    VaListFunctions {}

/** Functions of libzmq, `zsock` and `zsys` are not composed, except those with a `va_list`. */
const NATIVE = /^z(?:mq|sock|sys)_/
/** Enough for asynchronous sockets. */
const common: Record<string, CompatFunction> = { ...zctx, ...zsocket, ...vaLists }

/** Whether `C` composes this function where the library does not export it. */
export function isComposed(name: string): boolean {
  return compositionOf(name) !== null
}

/** The functions that `C` composes. */
export function composedNames(): string[] {
  return Object.keys(allCompositions())
}

/** How `C` composes a function; null for others. */
export function compositionOf(name: string): CompatFunction | null {
  const compositions = Object.hasOwn(common, name) || NATIVE.test(name) ? common : allCompositions()
  return Object.hasOwn(compositions, name) ? (compositions[name] ?? null) : null
}

/** The library's own function where it exports the name (CZMQ 2 and 3), else ours. */
export function bindComposed(name: string): Callable {
  const { prototype, variadic, isOurs, compose } = compositionOf(name) as CompatFunction
  return !isOurs && isExported(name) ? bind(name, prototype, variadic) : compose
}
