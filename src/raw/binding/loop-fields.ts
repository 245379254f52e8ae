import { koffi } from '../library/koffi.ts'
import { library } from '../library/library.ts'
import type { Pointer } from '../types.ts'
import { bindLazily } from './lazy.ts'

/**
 * Accesses fields of `zloop_t` for which CZMQ has no accessors. The struct is private, so its layout is
 * verified once against the loaded library.
 */

/** The type and the offset of each field, in CZMQ 4 on 64-bit systems. */
const FIELDS = {
  timers: ['uint64_t', 16],
  lastTimerId: ['int', 32],
  maxTimers: ['uint64_t', 40],
  verbose: ['uint8_t', 89],
  terminated: ['uint8_t', 90],
  nonstop: ['uint8_t', 91],
  zombies: ['uint64_t', 96],
} as const

type Field = keyof typeof FIELDS

export function readField(loop: Pointer, field: Field): number | bigint {
  return koffi.decode(loop, FIELDS[field][1], FIELDS[field][0]) as number | bigint
}

export function writeField(loop: Pointer, field: Field, value: number | bigint): void {
  koffi.encode(loop, FIELDS[field][1], FIELDS[field][0], value)
}

const getFunctions = bindLazily({ listSize: 'size_t zlistx_size(uint64_t)' })

/** Returns the number of a loop's timers, or of its zombies: timers that were ended but not yet removed. */
export function countTimers(loop: Pointer, list: 'timers' | 'zombies'): number {
  return Number(getFunctions().listSize(readField(loop, list)))
}

let isVerified: boolean | undefined

/** Whether the loaded library has this layout. If not, the other functions must not be called. */
export function hasKnownLayout(): boolean {
  isVerified ??= library().has('zloop_set_nonstop') && verifyLayout()
  return isVerified
}

function verifyLayout(): boolean {
  const { handle } = library()
  const loop = handle.func('void *zloop_new()')() as Pointer
  handle.func('void zloop_set_max_timers(void *, size_t)')(loop, 77)
  handle.func('void zloop_set_nonstop(void *, bool)')(loop, true)
  const fields = ['maxTimers', 'verbose', 'terminated', 'nonstop'] as const
  const values = fields.map((each) => readField(loop, each)).join()
  handle.func('void zloop_destroy(void *)')(BigUint64Array.of(loop))
  return values === '77,0,0,1'
}
