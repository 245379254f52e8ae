import { native } from '../binding/native.ts'
import type { Pointer } from '../types.ts'
import type { CompatFunction } from './composition.ts'

/** Functions that had another name in CZMQ 2. */
export interface ZcertstoreCompatFunctions {
  /**
   * C: `void zcertstore_dump(zcertstore_t *self)`. Like `zcertstore_print`, it writes the certificates to
   * CZMQ's log, including their secret keys.
   */
  zcertstore_dump(self: Pointer<'zcertstore_t'>): void
}

export const zcertstore: Record<keyof ZcertstoreCompatFunctions, CompatFunction> = {
  zcertstore_dump: {
    prototype: 'void zcertstore_dump(void * self)',
    compose: (self: Pointer<'zcertstore_t'>) => native.zcertstore_print(self),
  },
}
