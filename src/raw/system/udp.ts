import { readFileSync } from 'node:fs'
import { platform } from '../../common/platform.ts'
import type { Callable } from '../binding/declaration.ts'
import { koffi } from '../library/koffi.ts'

/** Finds out whether libzmq has bound a UDP port, which libzmq does not report. */

const UDP_TABLE_PATH = '/proc/net/udp'

/** Counts the sockets that are bound to an IPv4 address and port; null if the system does not report them. */
export function countUdpSockets(address: string, port: number): number | null {
  // The kernel prints the four bytes of the address as one integer in host byte order
  const [number = 0] = new Uint32Array(Uint8Array.from(address.split('.').map(Number)).buffer)
  if (platform.isWindows) return countOnWindows(number, port)
  if (!platform.isLinux) return null
  const place = `: ${toHex(number, 8)}:${toHex(port, 4)} `
  try {
    return readFileSync(UDP_TABLE_PATH, 'latin1').split(place).length - 1
  } catch {
    return null
  }
}

const ERROR_INSUFFICIENT_BUFFER = 122
let getTable: Callable | undefined

/**
 * Counts the matching rows of a `MIB_UDPTABLE`. The table starts with the row count, and each 8-byte row
 * holds an address and a port in network byte order.
 */
function countOnWindows(address: number, port: number, size = 4096): number | null {
  getTable ??= koffi.load('iphlpapi.dll').func('int GetUdpTable(void *, void *, int)') as Callable
  const table = Buffer.alloc(size)
  const error = getTable(table, Uint32Array.of(size), 0)
  if (error === ERROR_INSUFFICIENT_BUFFER) return countOnWindows(address, port, 4 * size)
  if (error !== 0) return null
  const rows = Array.from({ length: table.readUInt32LE() }, (_, index) => 4 + 8 * index)
  return rows.filter((at) => table.readUInt32LE(at) === address && table.readUInt16BE(at + 4) === port).length
}

function toHex(value: number, digits: number): string {
  return value.toString(16).toUpperCase().padStart(digits, '0')
}
