import { text } from '../common/arguments.ts'
import { invalidValue } from '../common/errors.ts'
import { C } from '../raw/index.ts'

const KEY_BYTES = 32

/** Validates a CURVE key, which is 40 characters of Z85. Errors never include the key. */
export function checkCurveKey(name: string, value: unknown): string {
  const checked = text(name, value)
  if (!/^[\x21-\x7e]{40}$/.test(checked) || C.zmq_z85_decode(Buffer.alloc(KEY_BYTES), checked) === null)
    throw invalidValue(name, 'must be 40 characters of Z85')
  return checked
}
