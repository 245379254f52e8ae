import { bytesOrText, sizeOf } from '../common/arguments.ts'
import { invalidValue } from '../common/errors.ts'

/** The maximum size of an announcement (`UDP_FRAME_MAX`). CZMQ aborts the process on a larger one. */
const MOST = 255

/** Checks and copies the data to announce. */
export function transmitBytes(value: unknown): Uint8Array {
  return bounded('transmit', value, 1)
}

/** Checks and copies a subscription prefix. */
export function filterBytes(value: unknown): Uint8Array {
  return bounded('filter', value, 0)
}

function bounded(name: string, value: unknown, least: number): Uint8Array {
  const given = bytesOrText(name, value)
  const size = sizeOf(given)
  if (size < least || size > MOST)
    throw invalidValue(name, `must have ${least} to ${MOST} bytes; it has ${size}`)
  const copy = new Uint8Array(size)
  // `set` would throw for a detached buffer, whose size is 0
  if (size > 0) copy.set(given)
  return copy
}
