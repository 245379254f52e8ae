import { platform } from '../../common/platform.ts'
import type { Pointer } from '../types.ts'
import { koffi } from './koffi.ts'
import { library } from './library.ts'

/**
 * Returns the path of the loaded library file. If the system does not report the path, returns the name by
 * which the library was loaded.
 */
export function libraryFile(): string {
  const { path, address } = library()
  if (platform.isWindows) return path
  // The first field of Dl_info is the file name
  const found = new BigUint64Array(4)
  const dladdr = koffi.load(null).func('int dladdr(void *, void *)') as (
    at: Pointer,
    info: BigUint64Array,
  ) => number
  const at = address('zsys_init')
  const isFound = at !== null && dladdr(at, found) !== 0 && found[0]
  return isFound ? (koffi.decode(isFound, 'char', -1) as string) : path
}
