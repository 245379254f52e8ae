import { C } from '../raw/index.ts'
import { isPatched } from '../raw/io/libzmq-build.ts'
import { type AddonOrigin, addonOrigin } from '../raw/library/addon.ts'
import { type LibraryOrigin, library as load } from '../raw/library/library.ts'
import { libraryFile } from '../raw/library/library-file.ts'
import type { Ref } from '../raw/types.ts'
import { type Capability, capability } from './capability.ts'

export type { AddonOrigin, LibraryOrigin }

/** Library versions as strings, such as `'4.2.1'`. */
export interface LibraryVersions {
  /** The version of libczmq. */
  readonly czmq: string
  /** The version of libzmq. */
  readonly zmq: string
}

/** Information about the native code that this package has loaded. */
export interface LoadedLibrary {
  /** The path of libczmq. */
  readonly path: string
  /** Where libczmq was found: at the path in `CZMQ_LIBRARY`, in czmq's packages, or on the system. */
  readonly origin: LibraryOrigin
  /** Whether the library has czmq's patches against aborts and lost messages, as it does unless `CZMQ_LIBRARY` chooses another. */
  readonly patched: boolean
  /** The versions of libczmq and libzmq. */
  readonly versions: LibraryVersions
  /** The optional features that libzmq was built with. */
  readonly capabilities: Capability
  /** Where the addon was found, or null if there is no addon and sockets use `poll(2)`. */
  readonly addon: AddonOrigin | null
}

/**
 * The loaded library and its origin, for bug reports. Reading a property loads the library if necessary.
 *
 * @throws {@link CzmqError} `ERR_CZMQ_LIBRARY` when no library can be loaded.
 * @example
 * ```ts
 * const { path, versions } = library
 * console.log(path, versions.czmq, versions.zmq)
 * ```
 */
export const library: LoadedLibrary = Object.freeze({
  get path() {
    return libraryFile()
  },
  get origin() {
    return load().origin
  },
  get patched() {
    return isPatched()
  },
  get versions() {
    return { czmq: readVersion(C.zsys_version), zmq: readVersion(C.zmq_version) }
  },
  get capabilities() {
    return Object.freeze({ ...capability })
  },
  get addon() {
    return addonOrigin()
  },
})

function readVersion(
  getVersion: (major: Ref<number>, minor: Ref<number>, patch: Ref<number>) => void,
): string {
  const parts: [Ref<number>, Ref<number>, Ref<number>] = [[0], [0], [0]]
  getVersion(...parts)
  return parts.map(([part]) => part).join('.')
}
