// A worker in another language can return an integer that JavaScript would round. Its task fails instead.

import { parseJsonExactly } from '../../packages/shared/src/json-integers.ts'
import type { WireError } from './wire-errors.ts'

const MAX_SHOWN_DIGITS = 40

/** Stands for such an integer in parsed JSON. */
class LongInteger {
  readonly digits: string

  constructor(digits: string) {
    this.digits = digits
  }
}

/** Returns, for each result in the JSON of a valid reply, the error for its first long integer, if it has one. */
export function refuseLongIntegers(text: string): (WireError | undefined)[] {
  const { results } = parseJsonExactly(text, (digits) => new LongInteger(digits)) as { results: unknown[] }
  return results.map(findLongInteger).map((found) => found && createRefusal(found))
}

function findLongInteger(result: unknown): LongInteger | undefined {
  const values = [result]
  for (const value of values) {
    if (value instanceof LongInteger) return value
    if (typeof value === 'object' && value !== null)
      for (const inner of Object.values(value)) values.push(inner)
  }
  return undefined
}

function createRefusal({ digits }: LongInteger): WireError {
  const shown = digits.length > MAX_SHOWN_DIGITS ? `${digits.slice(0, MAX_SHOWN_DIGITS)}…` : digits
  const message = `the result contains the integer ${shown}, which JavaScript would round. Send it as a string`
  return { name: 'RangeError', code: 'ERR_OUT_OF_RANGE', message }
}
