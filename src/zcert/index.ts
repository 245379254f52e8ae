/**
 * A certificate is a CURVE key pair, or a peer's public key, with metadata about the owner. Files use CZMQ's
 * format.
 *
 * @example
 * ```ts
 * const certificate = zcert.new()
 * zcert.setMeta(certificate, 'name', 'Pieter Hintjens')
 * zcert.save(certificate, 'server.txt') // and server.txt_secret
 * zcert.destroy(certificate)
 * ```
 *
 * @module
 */
import { destroyHandle } from '../handles/handle.ts'
import { type Zcert, zcertKind } from './kind.ts'

export type { LoadOptions } from '../certificates/file.ts'
export { dup, eq, print } from './copies.ts'
export { load, type SaveOptions, save, savePublic, saveSecret } from './file.ts'
export {
  apply,
  create as new,
  newFrom,
  newFromTxt,
  publicKey,
  publicTxt,
  secretKey,
  secretTxt,
} from './keys.ts'
export type { Zcert } from './kind.ts'
export { meta, metaKeys, setMeta, unsetMeta } from './metadata.ts'

/**
 * Destroys a certificate; further calls do nothing. Its files are not affected.
 *
 * C: `zcert_destroy`
 */
export function destroy(self: Zcert | null): void {
  destroyHandle(zcertKind, self)
}
