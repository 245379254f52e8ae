import { platform } from '../../common/platform.ts'
import { koffi } from '../library/koffi.ts'

/** Resolves host names synchronously, which Node cannot do. */

const AF_INET = 2
const SOCK_STREAM = 1
const NI_MAXHOST = 1025
const isLinux = process.platform === 'linux'
const NI_NUMERICHOST = isLinux ? 1 : 2

let resolve: ((host: string, family: number) => string | null) | undefined

/**
 * Returns the first address of a host, or null if it has none for this IP version. Blocks during the lookup.
 */
export function addressOfHost(host: string, version: 4 | 6): string | null {
  resolve ??= bindResolver()
  return resolve(host, version === 4 ? AF_INET : platform.constants.AF_INET6)
}

function bindResolver(): (host: string, family: number) => string | null {
  const libc = koffi.load(platform.isWindows ? 'ws2_32.dll' : null)
  const getaddrinfo = libc.func('int getaddrinfo(const char *, void *, void *, _Out_ void **)')
  const getnameinfo = libc.func(
    'int getnameinfo(void *, unsigned int, void *, unsigned int, void *, unsigned int, int)',
  )
  const freeaddrinfo = libc.func('void freeaddrinfo(void *)')

  // `struct addrinfo` has four ints, the address size, and then two pointers whose order depends on the
  // system. Before 3.3.2, koffi's native file has no `sizeof`
  const word = koffi.type('void *').size
  const addressOffset = 16 + (isLinux ? word : 2 * word)

  return (host, family) => {
    const hints = Int32Array.of(0, family, SOCK_STREAM, ...new Array<number>(9).fill(0))
    const list: [unknown] = [null]
    if (getaddrinfo(host, null, hints, list) !== 0) return null

    const size: unknown = koffi.decode(list[0], 16, 'unsigned int')
    const address: unknown = koffi.decode(list[0], addressOffset, 'void *')
    const text = Buffer.alloc(NI_MAXHOST)
    const result: unknown = getnameinfo(address, size, text, text.length, null, 0, NI_NUMERICHOST)
    freeaddrinfo(list[0])
    return result === 0 ? text.toString('latin1', 0, text.indexOf(0)) : null
  }
}
