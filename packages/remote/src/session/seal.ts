import { decodeSealed } from '../protocol/decoder.ts'
import { Encoder } from '../protocol/encoder.ts'
import { Sealed } from '../protocol/sealed.ts'
import { isReference } from './references/by-reference.ts'

/**
 * Seals a value, so that services can forward it without decoding it: `broker.submit('resize', seal(job))`.
 * The final receiver calls `job.open()`.
 *
 * @throws TypeError for values that cannot be sent, and for functions, streams and objects by reference,
 *   which belong to one connection.
 */
export function seal<T>(value: T): Sealed<T> {
  const encoder = new Encoder({ send: rejectReference, receive: () => undefined })
  const json = JSON.stringify(encoder.encode(value))
  return new Sealed<T>([Buffer.from(json), ...encoder.frames], decodeSealed)
}

function rejectReference(value: object): undefined {
  if (isReference(value))
    throw new TypeError(
      'A value that is passed by reference cannot be sealed. For a proxy, seal its URI instead',
    )
}
