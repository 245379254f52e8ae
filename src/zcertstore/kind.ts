import type { Handle, Kind } from '../handles/handle.ts'
import { C } from '../raw/index.ts'
import { cast } from '../raw/types.ts'

/** A set of certificates, indexed by public key. */
export type Zcertstore = Handle<'zcertstore'>

export const zcertstoreKind: Kind<'zcertstore'> = {
  name: 'zcertstore',
  destroyedOnCollection: true,
  destroyedAtExit: false,
  release: (pointer) => C.zcertstore_destroy([cast<'zcertstore_t'>(pointer)]),
}
