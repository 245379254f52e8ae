// Lowers the resource limits of a test's child process, on Linux. Any user may do that, and it needs no program.

import { readFileSync } from 'node:fs'
import koffi from 'koffi'

/** The values of `RLIMIT_DATA`, `RLIMIT_NOFILE` and `RLIMIT_AS`. */
const RESOURCES = { data: 2, descriptors: 7, addressSpace: 9 }
/** The fields of /proc/self/status that the limits of memory apply to. */
const USAGE_FIELDS = { data: /VmData:\s+(\d+)/, addressSpace: /VmSize:\s+(\d+)/ }

/** Lowers a soft limit. Returns a function that restores it. */
export function lowerLimit(resource: keyof typeof RESOURCES, limit: number): () => void {
  const libc = koffi.load(null)
  const setrlimit = libc.func('int setrlimit(int, void *)')
  const setLimits = (values: BigUint64Array): void => {
    if (setrlimit(RESOURCES[resource], values) !== 0) throw new Error('setrlimit failed')
  }
  const limits = new BigUint64Array(2)
  libc.func('int getrlimit(int, void *)')(RESOURCES[resource], limits)
  setLimits(limits.with(0, BigInt(limit)))
  return () => setLimits(limits)
}

/** Makes allocations fail once the process has grown by `roomBytes`. */
export function limitMemory(resource: keyof typeof USAGE_FIELDS, roomBytes: number): void {
  const [, usedKib] = USAGE_FIELDS[resource].exec(readFileSync('/proc/self/status', 'utf8')) ?? []
  lowerLimit(resource, Number(usedKib) * 1024 + roomBytes)
}
