import { writeToStderr } from '../../common/stderr.ts'
import type { Pointer } from '../types.ts'
import { duplicateString, free } from './memory.ts'

/**
 * Permanent C copies of strings, for C functions that keep the address of a string argument. These copies are
 * called constants, because they behave like string constants in C: equal strings have the same address,
 * which stays valid until process exit.
 */

const addressesByText = new Map<string, Pointer>()
const addresses = new Set<Pointer>()

/** The approximate memory overhead of each constant. */
const OVERHEAD_BYTES = 150
const WARNING_BYTES = 16 * 1024 * 1024
let totalBytes = 0

/** Returns the address of a constant with this text; undefined if there is none yet. */
export function findLiteral(text: string): Pointer | undefined {
  return addressesByText.get(text)
}

/** Whether an address points to one of these constants. */
export function isLiteral(pointer: Pointer): boolean {
  return addresses.has(pointer)
}

/** Returns the address of a constant with this text. */
export function toLiteral(text: string): Pointer {
  return withLiteral(text, (pointer) => [pointer, true])
}

/**
 * Calls `use` with the address of the constant for `text`, and creates the constant if necessary. `use`
 * returns its result, and whether C has kept the address. A new constant whose address C has not kept is
 * freed again.
 */
export function withLiteral<Result>(text: string, use: (pointer: Pointer) => [Result, boolean]): Result {
  const known = addressesByText.get(text)
  if (known) return use(known)[0]
  // The constant starts one byte into its allocation. A mistaken free() of it then fails immediately, as for
  // a constant in C, instead of leaving a dangling address in the map
  const block = duplicateString(` ${text}`)
  const pointer = (block + 1n) as Pointer
  const [result, isKept] = use(pointer)
  if (!isKept) free(block)
  else {
    addressesByText.set(text, pointer)
    addresses.add(pointer)
    countBytes(2 * text.length + OVERHEAD_BYTES)
  }
  return result
}

/**
 * Warns once if constants use too much memory. They are never freed, because the program may keep their
 * addresses.
 */
function countBytes(bytes: number): void {
  const isFirstExcess = totalBytes <= WARNING_BYTES && totalBytes + bytes > WARNING_BYTES
  totalBytes += bytes
  if (!isFirstExcess) return
  writeToStderr(
    'czmq: strings whose addresses C has kept now use more than 16 MiB, and are never freed. For strings that change, use autofree, a duplicator or C.strdup.\n',
  )
}
