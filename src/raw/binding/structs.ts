import { platform } from '../../common/platform.ts'
import { koffi, type TypeObject } from '../library/koffi.ts'
import { library } from '../library/library.ts'

let cachedPollItemType: TypeObject | undefined

/**
 * Returns the type `zmq_pollitem_t`. Prototypes refer to it by name, and koffi's names are global within a
 * thread. If another copy of this package has already defined the type, its identical definition is used.
 */
export function pollItemType(): TypeObject {
  cachedPollItemType ??= definePollItemType()
  return cachedPollItemType
}

function definePollItemType(): TypeObject {
  try {
    const fd = platform.isWindows ? 'uintptr_t' : 'int'
    return koffi.struct('czmq_pollitem', { socket: 'void *', fd, events: 'short', revents: 'short' })
  } catch {
    return koffi.type('czmq_pollitem')
  }
}

let isStringTypeDefined = false

/**
 * Rewrites a prototype so that a returned string is freed by the C runtime that libczmq uses. koffi's `str!`
 * uses koffi's C runtime, which is a different one on Windows.
 */
export function withLibraryFreedStrings(prototype: string): string {
  if (!platform.isWindows || !prototype.startsWith('str!')) return prototype
  if (!isStringTypeDefined) defineStringType()
  return prototype.replace('str!', 'czmq_string')
}

function defineStringType(): void {
  isStringTypeDefined = true
  try {
    koffi.disposable('czmq_string', 'str', library().libc.func('void free(void *)'))
  } catch {
    // Another copy of this package has defined it in this thread
  }
}
