import { bytesOrText, sizeOf } from '../common/arguments.ts'
import { invalidValue } from '../common/errors.ts'

/** The maximum size of an announcement (`UDP_FRAME_MAX`). CZMQ aborts the process on a larger one. */
const MAX_BEACON_BYTES = 255

/** Checks and copies the data to announce. */
export function checkAnnouncement(value: unknown): Uint8Array {
  return checkAndCopy('transmit', value, 1)
}

/** Checks and copies a subscription prefix. */
export function checkFilter(value: unknown): Uint8Array {
  return checkAndCopy('filter', value, 0)
}

function checkAndCopy(name: string, value: unknown, min: number): Uint8Array {
  const given = bytesOrText(name, value)
  const size = sizeOf(given)
  if (size < min || size > MAX_BEACON_BYTES)
    throw invalidValue(name, `must have ${min} to ${MAX_BEACON_BYTES} bytes; it has ${size}`)
  const copy = new Uint8Array(size)
  // `set` would throw for a detached buffer, whose size is 0
  if (size > 0) copy.set(given)
  return copy
}
