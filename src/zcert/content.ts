import { decodeKey, KEY_BYTES, NO_KEY } from '../certificates/curve-keys.ts'
import type { Metadata } from '../certificates/metadata.ts'
import type { CertificateContent } from '../certificates/text.ts'
import { pointerOf } from '../handles/handle.ts'
import { copyString } from '../raw/binding/memory.ts'
import { C } from '../raw/index.ts'
import { cast, type Pointer } from '../raw/types.ts'
import { type Zcert, zcertKind } from './kind.ts'

/** Conversions between `zcert_t` and `CertificateContent`. */

export function pointer(self: Zcert): Pointer<'zcert_t'> {
  return cast<'zcert_t'>(pointerOf(zcertKind, self))
}

/** Reads the keys and metadata of a certificate. The metadata keeps CZMQ's order. */
export function readContent(certificate: Pointer<'zcert_t'>): CertificateContent {
  const secretKey = C.zcert_secret_txt(certificate)
  return {
    publicKey: C.zcert_public_txt(certificate),
    secretKey: secretKey === NO_KEY ? null : secretKey,
    metadata: readMetadata(certificate),
  }
}

export function readMetadata(certificate: Pointer<'zcert_t'>): Map<string, string> {
  const names = readMetadataNames(certificate)
  return new Map(names.map((name) => [name, C.zcert_meta(certificate, name) ?? '']))
}

export function readMetadataNames(certificate: Pointer<'zcert_t'>): string[] {
  const list = C.zcert_meta_keys(certificate)
  const names: string[] = []
  for (let item = C.zlist_first(list); item !== null; item = C.zlist_next(list)) names.push(copyString(item))
  C.zlist_destroy([list])
  return names
}

/** Creates a `zcert_t` with this content. The caller owns the result. */
export function createCertificate({
  publicKey,
  secretKey,
  metadata,
}: CertificateContent): Pointer<'zcert_t'> {
  const secret = secretKey === null ? Buffer.alloc(KEY_BYTES) : decodeKey(secretKey)
  const certificate = C.zcert_new_from(decodeKey(publicKey), secret)
  secret.fill(0)
  addMetadata(certificate, metadata)
  return certificate
}

/** Adds metadata. Values are passed through `%s`, so that C never treats them as a format. */
export function addMetadata(certificate: Pointer<'zcert_t'>, metadata: Metadata): void {
  for (const [name, value] of metadata) C.zcert_set_meta(certificate, name, '%s', value)
}
