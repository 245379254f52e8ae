import { platform } from '../../common/platform.ts'
import type { Pointer } from '../types.ts'
import { koffi } from './koffi.ts'

/**
 * The system's dynamic loader. It is used through ordinary C calls, which work even in a worker that is being
 * terminated.
 */
interface Loader {
  load: (path: string) => Pointer | null
  findSymbol: (file: Pointer, name: string) => Pointer | null
}

let loader: Loader | undefined

/**
 * Loads a file permanently; returns null on failure. Otherwise koffi would unload the library when the last
 * thread that loaded it ends, and libzmq's I/O threads would lose the code that they are running.
 */
export function pin(path: string): Pointer | null {
  loader ??= platform.isWindows ? createWindowsLoader() : createPosixLoader()
  return loader.load(path)
}

/** Returns the address of a symbol in a pinned file; null if the file does not export it. */
export function symbolAddress(file: Pointer, name: string): Pointer | null {
  return loader?.findSymbol(file, name) ?? null
}

function createPosixLoader(): Loader {
  const program = koffi.load(null)
  const dlopen = program.func('void *dlopen(const char *, int)')
  const RTLD_NOW = 2
  return {
    load: (path) => dlopen(path, RTLD_NOW | platform.constants.RTLD_NODELETE) as Pointer | null,
    findSymbol: program.func('void *dlsym(void *, const char *)') as Loader['findSymbol'],
  }
}

/** Windows counts the references to a DLL. This loader never releases one, so the DLL stays loaded. */
function createWindowsLoader(): Loader {
  const system = koffi.load('kernel32.dll')
  const load = system.func('void *LoadLibraryW(str16)')
  return {
    load: (path) => load(path) as Pointer | null,
    findSymbol: system.func('void *GetProcAddress(void *, const char *)') as Loader['findSymbol'],
  }
}
