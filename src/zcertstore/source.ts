import { directoryFingerprint, listCertificateFiles } from '../certificates/directory.ts'
import { loadCertificate } from '../certificates/file.ts'
import type { CertificateContent } from '../certificates/text.ts'
import { pointerOf, replacePointer } from '../handles/handle.ts'
import { C } from '../raw/index.ts'
import { cast, type Pointer } from '../raw/types.ts'
import { createCertificate } from '../zcert/content.ts'
import { type Zcertstore, zcertstoreKind } from './kind.ts'

/**
 * Loads the certificates of a store. The C object is always an in-memory store that this module fills.
 * libczmq's own directory loader aborts if two files have the same key, and only its draft API can empty a
 * store or replace the loader.
 */

/** Called before each access to a store; it may change the store. */
export type Loader = (store: Zcertstore) => void

interface Source {
  directory: string | null
  /**
   * `state` and `text` describe the directory at the last load. `state` is a fingerprint of the files' stats,
   * and `text` is their serialised content.
   */
  state: string | null
  text: string | null
  loader: Loader | null
  isLoading: boolean
  /** The public keys, in insertion order. */
  readonly keys: Set<string>
}

const sources = new WeakMap<Zcertstore, Source>()

/** Registers a new store and its directory, without reading it yet. */
export function open(self: Zcertstore, directory: string | null): void {
  sources.set(self, { directory, state: null, text: null, loader: null, isLoading: false, keys: new Set() })
}

export function pointer(self: Zcertstore): Pointer<'zcertstore_t'> {
  return cast<'zcertstore_t'>(pointerOf(zcertstoreKind, self))
}

function sourceOf(self: Zcertstore): Source {
  return sources.get(self) as Source
}

/** Returns the public keys that are currently in the store. */
export function keysOf(self: Zcertstore): ReadonlySet<string> {
  return sourceOf(self).keys
}

export function setLoader(self: Zcertstore, loader: Loader): void {
  Object.assign(sourceOf(self), { loader, directory: null })
}

/** Brings the store up to date. If a loader accesses its own store, it is not called recursively. */
export function refresh(self: Zcertstore): void {
  const source = sourceOf(self)
  if (source.isLoading) return
  source.isLoading = true
  try {
    if (source.loader) source.loader(self)
    else if (source.directory !== null) reloadDirectory(self, source, source.directory)
  } finally {
    source.isLoading = false
  }
}

/**
 * Reloads the directory if it has changed. The state is read before the files, so a concurrent change is
 * noticed next time.
 */
function reloadDirectory(self: Zcertstore, source: Source, directory: string): void {
  const state = directoryFingerprint(directory)
  if (state === source.state) return
  source.state = state
  const contents = listCertificateFiles(directory).flatMap((path) => tryLoadCertificate(path) ?? [])
  const text = serializeContents(contents)
  if (text === source.text) return
  source.text = text
  empty(self)
  for (const each of contents) if (!source.keys.has(each.publicKey)) put(self, createCertificate(each))
}

/**
 * Serialises certificates, so that two loads can be compared. A reload discards the certificates that the
 * program has inserted, so it must not happen if a file was merely touched.
 */
function serializeContents(contents: readonly CertificateContent[]): string {
  return JSON.stringify(contents.map(({ metadata, ...keys }) => [keys, ...metadata]))
}

/**
 * Loads a certificate, with its secret key if that is readable, as CZMQ does. Returns `null` for an invalid
 * file.
 */
function tryLoadCertificate(path: string): CertificateContent | null {
  for (const secret of [true, false]) {
    try {
      return loadCertificate(path, { secret })
    } catch {}
  }
  return null
}

/** Adds a certificate whose key is not in the store. Takes ownership of it. */
export function put(self: Zcertstore, certificate: Pointer<'zcert_t'>): void {
  sourceOf(self).keys.add(C.zcert_public_txt(certificate))
  C.zcertstore_insert(pointer(self), [certificate])
}

/** Empties the store by replacing its C object. */
export function empty(self: Zcertstore): void {
  pointer(self)
  const before = replacePointer(self, C.zcertstore_new(null))
  C.zcertstore_destroy([cast<'zcertstore_t'>(before)])
  sourceOf(self).keys.clear()
}
