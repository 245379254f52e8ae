// Queries the operating system about this process. Wine has /proc, but `self` refers to the Wine server.

import { readdirSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'

export const isWindows: boolean = process.platform === 'win32'

/** Whether `kill` delivers a signal. On Windows it kills at once: test/system/platforms/windows.test.ts presses Ctrl-C instead. */
export const hasSignals: boolean = !isWindows

function bindFunction(library: string | null, prototype: string): (...args: unknown[]) => number {
  const koffi = createRequire(import.meta.url)('koffi') as typeof import('koffi').default
  return koffi.load(library).func(prototype)
}

const bindKernel32 = (prototype: string) => bindFunction('kernel32.dll', prototype)

/** Returns the system's ids of the threads of this process. */
export function threadIds(): string[] {
  if (process.platform === 'darwin') return threadIdsOfMacos()
  if (!isWindows) return readdirSync('/proc/self/task')
  const TH32CS_SNAPTHREAD = 4
  const snapshot = bindKernel32('intptr_t CreateToolhelp32Snapshot(int, int)')(TH32CS_SNAPTHREAD, 0)
  const first = bindKernel32('int Thread32First(intptr_t, void *)')
  const next = bindKernel32('int Thread32Next(intptr_t, void *)')
  // THREADENTRY32: its size, an unused field, the thread id, the process id, and three more fields
  const entry = Uint32Array.of(28, 0, 0, 0, 0, 0, 0)
  const ids: string[] = []
  for (let found = first(snapshot, entry); found; found = next(snapshot, entry))
    if (entry[3] === process.pid) ids.push(String(entry[2]))
  bindKernel32('int CloseHandle(intptr_t)')(snapshot)
  return ids
}

function threadIdsOfMacos(): string[] {
  const PROC_PIDLISTTHREADS = 6
  const ids = new BigUint64Array(1024)
  const list = bindFunction(null, 'int proc_pidinfo(int, int, uint64_t, void *, int)')
  const bytes = list(process.pid, PROC_PIDLISTTHREADS, 0, ids, ids.byteLength)
  return Array.from(ids.subarray(0, bytes / ids.BYTES_PER_ELEMENT), String)
}

/**
 * Counts the open descriptors. On Windows, it counts the sockets and pipes among the first thousand handles,
 * which are multiples of 4.
 */
export function descriptorCount(): number {
  if (!isWindows) return readdirSync('/dev/fd').length
  const FILE_TYPE_PIPE = 3
  const typeOf = bindKernel32('int GetFileType(intptr_t)')
  return Array.from({ length: 1000 }, (_, index) => typeOf(4 * index)).filter(
    (type) => type === FILE_TYPE_PIPE,
  ).length
}

/** Whether this process has loaded libczmq. */
export function isLibraryLoaded(): boolean {
  if (isWindows) return bindKernel32('intptr_t GetModuleHandleA(str)')('czmq.node') !== 0
  return /libczmq|(native-|prebuilds\/)[\w-]+\/czmq\.node/.test(readFileSync('/proc/self/maps', 'utf8'))
}

/**
 * Counts guard pages. There is one below each stack, including the stack that koffi allocates for each
 * thread.
 */
export function guardPageCount(): number {
  if (isWindows) return reservedSizes().filter((size) => size === 4096n).length
  const maps = readFileSync('/proc/self/maps', 'utf8').matchAll(/^(\w+)-(\w+) ---p 0+ 00:00 0/gm)
  return [...maps].filter(([, from, to]) => BigInt(`0x${to}`) - BigInt(`0x${from}`) === 4096n).length
}

/** Returns the size of the reserved region at the start of each allocation that has one. */
function reservedSizes(): bigint[] {
  const MEM_RESERVE = 0x2000n
  const query = bindKernel32('size_t VirtualQuery(uintptr_t, void *, size_t)')
  const region = new BigUint64Array(6)
  const sizes: bigint[] = []
  for (let address = 0n; query(address, region, region.byteLength); address += region[3] ?? 0n) {
    const [start, allocation, , size = 0n, state = 0n] = region
    if (start === allocation && state & MEM_RESERVE) sizes.push(size)
  }
  return sizes
}

/** Presses Ctrl-C for all processes of this console on Windows. Only for children with `hasOwnConsole`. */
export function pressCtrlC(): void {
  bindKernel32('int GenerateConsoleCtrlEvent(int, int)')(0, 0)
}
