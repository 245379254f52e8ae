import { invalidType } from '../../common/errors.ts'
import type { Callable } from '../binding/declaration.ts'
import { bindLibc } from '../binding/libc.ts'
import { native } from '../binding/native.ts'
import { toStatus } from '../callbacks/results.ts'
import { koffi } from '../library/koffi.ts'
import type { ConstMemory, Pointer } from '../types.ts'
import type { CompatFunction } from './composition.ts'

/** Functions that CZMQ 4 has removed from classes that still exist. */
export interface LegacyFunctions {
  /** C: `void zmsg_dump(zmsg_t *self)`. Writes the first ten frames to stderr, as in CZMQ 2. */
  zmsg_dump(self: Pointer<'zmsg_t'> | null): void
  /**
   * C: `int zhash_foreach(zhash_t *self, zhash_foreach_fn *callback, void *argument)`. Calls `callback` for
   * each item until it returns a non-zero value, and returns that value. Moves the table's cursor.
   */
  zhash_foreach(
    self: Pointer<'zhash_t'>,
    // biome-ignore lint/suspicious/noConfusingVoidType: a callback without a result counts as 0
    callback: (key: string, item: Pointer<'void'> | null, argument: Pointer | null) => number | void,
    argument: ConstMemory | null,
  ): number
}

let standardError: { stream: Pointer<'FILE'>; puts: Callable; flush: Callable } | undefined

function dumpMessage(self: Pointer<'zmsg_t'> | null): void {
  standardError ??= { stream: bindLibc('fdopen')(2, 'w'), puts: bindLibc('fputs'), flush: bindLibc('fflush') }
  const { stream, puts, flush } = standardError
  if (!stream) return
  if (self) native.zmsg_fprint(self, stream)
  else puts('NULL\n', stream)
  flush(stream)
}

function forEachItem(self: Pointer<'zhash_t'>, callback: unknown, argument: ConstMemory | null): number {
  if (typeof callback !== 'function') throw invalidType('callback', 'a function', callback)
  const memory = typeof argument === 'string' ? Buffer.from(`${argument}\0`) : argument
  const addressOf = () => (ArrayBuffer.isView(memory) ? koffi.address(memory) : memory) || null
  // The keys are read first, because the callback may delete its item
  for (const key of listKeys(self)) {
    const result = toStatus(callback(key, native.zhash_lookup(self, key), addressOf()))
    if (result !== 0) return result
  }
  return 0
}

function listKeys(self: Pointer<'zhash_t'>): string[] {
  return Array.from({ length: native.zhash_size(self) }, (_, index) => {
    if (index === 0) native.zhash_first(self)
    else native.zhash_next(self)
    return native.zhash_cursor(self) ?? ''
  })
}

export const legacyFunctions: Record<keyof LegacyFunctions, CompatFunction> = {
  zmsg_dump: { prototype: 'void zmsg_dump(void * null_self)', compose: dumpMessage },
  zhash_foreach: {
    prototype: 'int zhash_foreach(void * self, void * callback, void * null_text_argument)',
    compose: forEachItem,
  },
}
