/**
 * A certificate store looks up certificates by public key, in a directory or in memory. It returns copies,
 * which remain valid after the store is destroyed.
 *
 * @example
 * ```ts
 * const store = zcertstore.new(null)
 * const certificate = zcert.new()
 * const key = zcert.publicTxt(certificate)
 * zcertstore.insert(store, certificate)
 * const found = zcertstore.lookup(store, key)
 * ```
 *
 * @module
 */

import { resolve } from 'node:path'
import { text } from '../common/arguments.ts'
import { checkFormat, checkNoMore } from '../common/c-arguments.ts'
import { invalidType, invalidValue } from '../common/errors.ts'
import { adopt, destroyHandle, markTaken, ownedPointerOf } from '../handles/handle.ts'
import { C } from '../raw/index.ts'
import { cast } from '../raw/types.ts'
import { copyCertificate, formatCertificate } from '../zcert/copies.ts'
import { checkTextKey } from '../zcert/keys.ts'
import { type Zcert, zcertKind } from '../zcert/kind.ts'
import { type Zcertstore, zcertstoreKind } from './kind.ts'
import * as source from './source.ts'

export type { Zcertstore } from './kind.ts'
export type { Loader } from './source.ts'

/**
 * Creates a store. Its `pointer` changes whenever the store is emptied or its directory is reloaded.
 * The caller owns the result.
 *
 * C: `zcertstore_new`
 * @param location - A directory of certificates, or `null` for an empty store in memory. The directory
 *   and its subdirectories are checked on each access, so they may change and need not exist yet.
 *   Hidden files, backups (`~`, `.bak`, `.old`, `.orig`) and invalid certificates are ignored. So are
 *   files and subdirectories whose name or extension is `revoked` or `disabled`, in any letter case. If two
 *   files have the same key, the file whose name sorts first is used. A relative path is resolved when the
 *   store is created.
 * @throws TypeError `ERR_INVALID_ARG_TYPE` if `location` has the wrong type, or `ERR_INVALID_ARG_VALUE`
 *   if it is empty.
 */
function create(location: string | null): Zcertstore
function create(location: string | null, ...extra: unknown[]): Zcertstore {
  checkFormat('zcertstore.new(location)', location, extra)
  const directory = location === null ? null : text('location', location)
  if (directory === '') throw invalidValue('location', 'must not be empty')
  const self = adopt(zcertstoreKind, C.zcertstore_new(null))
  source.open(self, directory && resolve(directory))
  return self
}

export { create as new }

/**
 * Destroys a store and the certificates in it; further calls do nothing. Files are not affected.
 *
 * C: `zcertstore_destroy`
 */
export function destroy(self: Zcertstore | null): void {
  destroyHandle(zcertstoreKind, self)
}

/**
 * Returns a copy of the certificate with this public key, or `null` if there is none. Reloads the store's
 * directory first if it has changed. The caller owns the result.
 *
 * C: `zcertstore_lookup`
 * @param publicKey - 40 Z85 characters.
 * @throws TypeError `ERR_INVALID_ARG_VALUE` for an invalid key. Errors of a loader are rethrown.
 */
export function lookup(self: Zcertstore, publicKey: string): Zcert | null {
  source.pointer(self)
  const key = checkTextKey('publicKey', publicKey)
  source.refresh(self)
  const found = C.zcertstore_lookup(source.pointer(self), key)
  return found && copyCertificate(found)
}

/**
 * Adds a certificate, in memory only. It is lost when the store's directory changes. Takes ownership of the
 * certificate.
 *
 * C: `zcertstore_insert`
 * @throws TypeError `ERR_INVALID_ARG_VALUE` if the store already has this public key (C would abort the
 *   process). The caller then keeps the certificate.
 */
export function insert(self: Zcertstore, certificate: Zcert): void {
  source.pointer(self)
  const given = cast<'zcert_t'>(ownedPointerOf(zcertKind, certificate, 'certificate'))
  if (C.zcertstore_lookup(source.pointer(self), C.zcert_public_txt(given)))
    throw invalidValue('certificate', 'has a public key that is already in the store')
  markTaken(certificate)
  source.put(self, given)
}

/**
 * Removes all certificates. A store with a directory stays empty until the directory changes.
 *
 * C: `zcertstore_empty`
 */
export function empty(self: Zcertstore): void {
  source.empty(self)
}

/**
 * Returns copies of all certificates. The caller owns the result.
 *
 * C: `zcertstore_certs`
 * @throws Any error that the loader throws.
 */
export function certs(self: Zcertstore): Zcert[] {
  return listPointers(self).map(copyCertificate)
}

/**
 * Sets another source of certificates. `loader` is called on each access to the store, and may {@link empty}
 * it and {@link insert} certificates. The store keeps its content, but no longer reads its directory.
 *
 * C: `zcertstore_set_loader`
 */
export function setLoader(self: Zcertstore, loader: source.Loader): void
export function setLoader(self: Zcertstore, loader: source.Loader, ...extra: unknown[]): void {
  checkNoMore('zcertstore.setLoader(store, loader), with a closure for the state', loader, extra)
  source.pointer(self)
  if (typeof loader !== 'function') throw invalidType('loader', 'a function', loader)
  source.setLoader(self, loader)
}

/**
 * Writes all certificates to CZMQ's log, without their secret keys.
 *
 * C: `zcertstore_print`
 * @returns The logged text, with one line per item.
 * @throws Any error that the loader throws.
 */
export function print(self: Zcertstore): string {
  const lines = ['certificates in store', ...listPointers(self).flatMap(formatCertificate)]
  for (const line of lines) C.zsys_info('%s', `zcertstore: ${line}`)
  return lines.join('\n')
}

/** Returns pointers to the store's certificates, which are valid until the store changes. */
function listPointers(self: Zcertstore): Parameters<typeof copyCertificate>[0][] {
  source.pointer(self)
  source.refresh(self)
  const store = source.pointer(self)
  return [...source.keysOf(self)].flatMap((key) => C.zcertstore_lookup(store, key) ?? [])
}
