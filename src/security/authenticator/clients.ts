import { statSync } from 'node:fs'
import { readPublicKey } from '../../certificates/file.ts'
import { invalidValue } from '../../common/errors.ts'
import type { KeySource } from '../../raw/zap/commands.ts'
import { type Clients, keySource } from '../../zap/sources.ts'
import { CURVE_ALLOW_ANY } from '../../zauth/index.ts'
import { CertificateStore } from '../certificate-store/index.ts'

/**
 * The allowed CURVE clients: `'*'` for any client that knows the server's public key; a directory of
 * certificates (a path or a store), or the path of one; or a list of certificates or public keys, which is copied.
 */
export type CurveClients = Clients | CertificateStore

/** Validates the allowed CURVE clients. Errors never contain a key. */
export function curveSource(name: string, value: unknown): KeySource {
  if (value === CURVE_ALLOW_ANY) return 'any'
  if (value instanceof CertificateStore) return keySource(name, requireDirectory(name, value))
  const source = keySource(name, value)
  if (source === null || source === 'any' || !('directory' in source) || !isFile(source.directory))
    return source

  // An invalid file is reported now, while the caller can still catch the error
  readPublicKey(source.directory)
  return { certificate: source.directory }
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile()
  } catch {
    return false
  }
}

/**
 * Returns the directory of a store. An in-memory store is refused, because the agent's thread cannot see it.
 */
function requireDirectory(name: string, store: CertificateStore): string {
  if (store.directory !== null) return store.directory
  throw invalidValue(name, 'is a store in memory; pass its certificates instead: await store.list()')
}
