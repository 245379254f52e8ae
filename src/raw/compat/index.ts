import { allCompositions } from './all-classes.ts'
import type { CompatFunction } from './composition.ts'
import type { LegacyFunctions } from './legacy-functions.ts'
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
import type { ZthreadFunctions } from './zthread.ts'

/**
 * Functions of CZMQ 2 and 3 that libczmq 4 does not export, built from the functions that it does export.
 *
 * Each `zctx_t` has its own ZeroMQ context, created with its first socket. When a socket is closed, the
 * context's linger overrides the socket's. Functions with a `va_list`, which only C can create, take an array
 * instead.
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
    ZthreadFunctions,
    LegacyFunctions,
    VaListFunctions {}

/**
 * No function with one of these prefixes has a JavaScript implementation, except those that take a `va_list`.
 */
const NATIVE_PREFIXES = ['zmq_', 'zsock_', 'zsys_']
/** The compatibility functions that asynchronous sockets need. */
const commonCompositions: Record<string, CompatFunction> = { ...zctx, ...zsocket, ...vaLists }

/** Whether `C` has its own implementation of this function. */
export function isComposed(name: string): boolean {
  return compositionOf(name) !== null
}

/** Returns the names of all compatibility functions. */
export function composedNames(): string[] {
  return Object.keys(allCompositions())
}

/** Returns the compatibility function with this name, or null. */
export function compositionOf(name: string): CompatFunction | null {
  const isCommon =
    Object.hasOwn(commonCompositions, name) || NATIVE_PREFIXES.some((prefix) => name.startsWith(prefix))
  const compositions = isCommon ? commonCompositions : allCompositions()
  return Object.hasOwn(compositions, name) ? (compositions[name] ?? null) : null
}
