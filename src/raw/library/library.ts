import { isMainThread } from 'node:worker_threads'
import { platform } from '../../common/platform.ts'
import type { Pointer } from '../types.ts'
import { shutDownAtExit } from './at-exit.ts'
import { cLibraryOf } from './c-library.ts'
import { koffi, type LibraryHandle } from './koffi.ts'
import { type Failure, notFound, unfit } from './library-problems.ts'
import { addressIn, pin } from './loader.ts'
import { builtAtInstallation, packageName, platformPackageFile } from './platform-package.ts'

/** Where the library was found: named by `CZMQ_LIBRARY`, in the package for the platform, or on the system. */
export type LibraryOrigin = 'CZMQ_LIBRARY' | 'package' | 'system'

interface Candidate {
  path: string
  origin: LibraryOrigin
}

/** The library that was loaded; a koffi handle never leaves `src/raw`. */
export interface Library {
  path: string
  origin: LibraryOrigin
  handle: LibraryHandle
  /** The C library that it uses. */
  c: LibraryHandle
  /** Whether it exports a symbol. It does not throw, because that ends the process in a Worker being terminated. */
  has: (name: string) => boolean
  /** The address of a symbol, by a call, which koffi can make in a Worker that is being terminated, too; null if there is none. */
  address: (name: string) => Pointer | null
}

const SYSTEM_NAMES: Partial<Record<NodeJS.Platform, string[]>> = {
  darwin: [
    'libczmq.4.dylib',
    'libczmq.dylib',
    '/opt/homebrew/lib/libczmq.4.dylib',
    '/usr/local/lib/libczmq.4.dylib',
    '/opt/local/lib/libczmq.4.dylib',
  ],
  win32: ['libczmq.dll', 'czmq.dll'],
}
const UNIX_NAMES = ['libczmq.so.4', 'libczmq.so.3', 'libczmq.so']

let loaded: Library | undefined

/**
 * The CZMQ library, loaded on first use: `CZMQ_LIBRARY`, then the self-contained build for this platform, then the
 * system's, then one that was built during the installation. It stays loaded until the process ends.
 *
 * @throws {@link CzmqError} `ERR_CZMQ_LIBRARY` when there is none, with every path tried.
 */
export function library(): Library {
  loaded ??= open()
  return loaded
}

function open(): Library {
  const chosen = process.env.CZMQ_LIBRARY
  const failures: Failure[] = []
  for (const candidate of chosen
    ? [{ path: chosen, origin: 'CZMQ_LIBRARY' } as const]
    : candidates(failures)) {
    try {
      return load(candidate)
    } catch (error) {
      failures.push({ path: candidate.path, reason: error instanceof Error ? error.message : String(error) })
    }
  }
  throw notFound(failures, chosen)
}

function load({ path, origin }: Candidate): Library {
  const pinned = pin(path)
  const handle = koffi.load(path)
  const address = (name: string) => pinned && addressIn(pinned, name)
  const has = (name: string) => address(name) !== null
  const problem = unfit(has)
  if (problem !== null) throw new Error(problem)
  const found = { path, origin, handle, address, has, c: cLibraryOf(handle) }
  shutDownAtExit(address, tame(found))
  return found
}

/** The files to try, in order. A missing package for the platform is added to `failures`. */
function* candidates(failures: Failure[]): Generator<Candidate> {
  const inPackage = platformPackageFile()
  if (inPackage === null) failures.push({ path: packageName, reason: 'not installed' })
  else yield { path: inPackage, origin: 'package' }
  for (const path of SYSTEM_NAMES[process.platform] ?? UNIX_NAMES) yield { path, origin: 'system' }
  const built = builtAtInstallation()
  if (built !== null) yield { path: built, origin: 'package' }
}

/**
 * Before anything else: CZMQ must leave SIGINT and SIGTERM to Node, and its log off stdout. The log's destination is
 * read once, when zsys starts, so a program's own `ZSYS_LOGSTREAM` and later `zsys_set_logstream` are respected.
 * Answers CZMQ's context.
 */
function tame({ handle, c }: Library): Pointer | null {
  handle.func('void zsys_handler_set(void *)')(null)
  const start = handle.func('void *zsys_init()')
  if (process.env.ZSYS_LOGSTREAM !== undefined) return start() as Pointer | null
  const set = setterFor(c)
  set('ZSYS_LOGSTREAM', 'none')
  const context = start() as Pointer | null
  set('ZSYS_LOGSTREAM')
  return context
}

/** How variables of the environment are set for C; undefined unsets them. */
type SetVariable = (name: string, value?: string) => void

/** What C does not see: `process.env` of a worker, which is a copy, and on Windows that of every thread. */
function setterFor(c: LibraryHandle): SetVariable {
  if (platform.isWindows) {
    const put = c.func('int _putenv_s(const char *, const char *)')
    return (name, value = '') => put(name, value)
  }
  if (isMainThread) return setOwn
  const set = c.func('int setenv(const char *, const char *, int)')
  const unset = c.func('int unsetenv(const char *)')
  return (name, value) => (value === undefined ? unset(name) : set(name, value, 1))
}

function setOwn(name: string, value?: string): void {
  if (value === undefined) delete process.env[name]
  else process.env[name] = value
}
