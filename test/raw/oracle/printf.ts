import { writeSync } from 'node:fs'
import { C, type Variadic } from '../../../src/index.ts'

/** C's `printf`. As in C, a boolean is 0 or 1. */
export function printf(format: string, ...values: Variadic[]): void {
  const converted = values.map((each) => (typeof each === 'boolean' ? Number(each) : each))
  writeSync(1, C.zsys_sprintf(format, ...converted) ?? '')
}
