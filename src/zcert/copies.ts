import { adopt } from '../handles/handle.ts'
import { C } from '../raw/index.ts'
import type { Pointer } from '../raw/types.ts'
import { pointer, readContent } from './content.ts'
import { type Zcert, zcertKind } from './kind.ts'

/**
 * Copies a certificate. The caller owns the result.
 *
 * C: `zcert_dup`
 */
export function dup(self: Zcert): Zcert {
  return copyCertificate(pointer(self))
}

/** Copies a borrowed certificate and returns a handle for the copy. */
export function copyCertificate(certificate: Pointer<'zcert_t'>): Zcert {
  return adopt(zcertKind, C.zcert_dup(certificate) as Pointer<'zcert_t'>)
}

/**
 * Whether two certificates have the same public and secret keys. Metadata is ignored.
 *
 * C: `zcert_eq`
 */
export function eq(self: Zcert, compare: Zcert): boolean {
  const certificate = pointer(self)
  return C.zcert_eq(certificate, pointer(compare))
}

/**
 * Writes a certificate to CZMQ's log. Unlike C, it omits the secret key.
 *
 * C: `zcert_print`
 * @returns The logged text, with one line per item.
 */
export function print(self: Zcert): string {
  const lines = formatCertificate(pointer(self))
  for (const line of lines) C.zsys_info('%s', `zcert: ${line}`)
  return lines.join('\n')
}

/** Formats a certificate as lines in the order of CZMQ's files, without the secret key. */
export function formatCertificate(certificate: Pointer<'zcert_t'>): string[] {
  const { publicKey, secretKey, metadata } = readContent(certificate)
  const items = [...metadata].map(([name, value]) => `    ${name} = "${value}"`)
  const secret = secretKey === null ? 'none' : 'not shown'
  return ['metadata', ...items, 'curve', `    public-key = "${publicKey}"`, `    secret-key: ${secret}`]
}
