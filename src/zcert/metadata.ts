import { checkMetadataName, checkMetadataSize, checkMetadataValue } from '../certificates/metadata.ts'
import { text } from '../common/arguments.ts'
import { checkFormat } from '../common/c-arguments.ts'
import { replacePointer } from '../handles/handle.ts'
import { C } from '../raw/index.ts'
import { cast } from '../raw/types.ts'
import {
  addMetadata,
  createCertificate,
  pointer,
  readContent,
  readMetadata,
  readMetadataNames,
} from './content.ts'
import type { Zcert } from './kind.ts'

/**
 * Sets one item of metadata. Unlike C, it replaces an existing item, which may change `self.pointer`. The
 * value is never treated as a format string.
 *
 * C: `zcert_set_meta`
 * @param name - At most 255 ASCII letters, digits or `$-_@.&+/`. It must not start or end with `/`.
 * @param value - One line of text. It may contain both `'` and `"` only if it can be saved without
 *   surrounding quotes.
 * @throws TypeError `ERR_INVALID_ARG_VALUE` if a certificate file cannot store the name or value.
 * @throws RangeError `ERR_OUT_OF_RANGE` if the metadata would exceed 512 bytes, the limit of CZMQ's `zauth`.
 *   Each item takes 5 bytes plus its name and value.
 */
export function setMeta(self: Zcert, name: string, value: string): void
export function setMeta(self: Zcert, name: string, value: string, ...extra: unknown[]): void {
  checkFormat('zcert.setMeta(certificate, name, value)', value, extra)
  const certificate = pointer(self)
  const item = [checkMetadataName(name), checkMetadataValue(value)] as const
  const before = readMetadata(certificate)
  checkMetadataSize(new Map([...before, item]))
  if (before.get(name) === value) return
  if (before.has(name)) unsetMeta(self, name)
  addMetadata(pointer(self), new Map([item]))
}

/**
 * Removes an item of metadata, if it exists. This may change `self.pointer`.
 *
 * C: `zcert_unset_meta`
 */
export function unsetMeta(self: Zcert, name: string): void {
  const certificate = pointer(self)
  const checked = text('name', name)
  if (C.zcert_meta(certificate, checked) === null) return
  if (UNSET_META_SYMBOL in C) C.zcert_unset_meta(certificate, checked)
  else rebuildWithout(self, checked)
}

const UNSET_META_SYMBOL: string = 'zcert_unset_meta'

/**
 * Recreates the certificate without one item, for libraries that lack the draft function `zcert_unset_meta`.
 */
function rebuildWithout(self: Zcert, name: string): void {
  const { metadata, ...keys } = readContent(pointer(self))
  const rest = new Map([...metadata].filter(([each]) => each !== name))
  const before = replacePointer(self, createCertificate({ ...keys, metadata: rest }))
  C.zcert_destroy([cast<'zcert_t'>(before)])
}

/**
 * Returns the value of an item of metadata, or `null` if it does not exist.
 *
 * C: `zcert_meta`
 */
export function meta(self: Zcert, name: string): string | null {
  const certificate = pointer(self)
  return C.zcert_meta(certificate, text('name', name))
}

/**
 * Returns the names of all metadata, in no particular order.
 *
 * C: `zcert_meta_keys`
 */
export function metaKeys(self: Zcert): string[] {
  return readMetadataNames(pointer(self))
}
