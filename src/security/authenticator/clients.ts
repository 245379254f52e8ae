import { invalidValue } from '../../common/errors.ts'
import type { KeySource } from '../../raw/threads/zap-commands.ts'
import { type Clients, keySource } from '../../zap/sources.ts'
import { CURVE_ALLOW_ANY } from '../../zauth/index.ts'
import { CertificateStore } from '../certificate-store/index.ts'

/**
 * The allowed CURVE clients: `'*'` for any client that knows the server's public key; a directory of certificates (a path or a
 * store); or a list of certificates or public keys, which is copied.
 */
export type CurveClients = Clients | CertificateStore

/** Checks who may come in with CURVE. No key is in any error. */
export function curveSource(name: string, value: unknown): KeySource {
  if (value === CURVE_ALLOW_ANY) return 'any'
  return keySource(name, value instanceof CertificateStore ? directoryOf(name, value) : value)
}

/** What is in memory of this thread the other one does not see. */
function directoryOf(name: string, store: CertificateStore): string {
  if (store.directory !== null) return store.directory
  throw invalidValue(name, 'is a store in memory; pass its certificates instead: await store.list()')
}
