import type { Pointer } from '../types.ts'
import { duplicateString, free } from './memory.ts'

/**
 * Strings whose address C keeps. They are like the string constants of a C program: equal strings have the
 * same address, which stays valid until process exit.
 */

const addressesByText = new Map<string, Pointer>()
const addresses = new Set<Pointer>()

/** Returns the address of a constant with this text; undefined if there is none yet. */
export function findLiteral(text: string): Pointer | undefined {
  return addressesByText.get(text)
}

/** Whether an address is that of a constant. */
export function isLiteral(pointer: Pointer): boolean {
  return addresses.has(pointer)
}

/** Returns the address of a constant with this text. */
export function toLiteral(text: string): Pointer {
  return withLiteral(text, (pointer) => [pointer, true])
}

/**
 * Calls `use` with the address of a constant. It returns a result, and whether C has kept the address; if
 * not, a new constant is freed again.
 */
export function withLiteral<Result>(text: string, use: (pointer: Pointer) => [Result, boolean]): Result {
  const known = addressesByText.get(text)
  if (known) return use(known)[0]
  // free() of a constant must fail at once, as in C, and not leave a dangling address here
  const block = duplicateString(` ${text}`)
  const pointer = (block + 1n) as Pointer
  const [result, isKept] = use(pointer)
  if (!isKept) free(block)
  else {
    addressesByText.set(text, pointer)
    addresses.add(pointer)
  }
  return result
}
