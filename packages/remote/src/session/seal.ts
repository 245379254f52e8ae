import { openFrames } from '../protocol/decoder.ts'
import { Encoder } from '../protocol/encoder.ts'
import { Sealed } from '../protocol/sealed.ts'
import { isReference } from './reference-table.ts'

/**
 * Seals a value, so that a service which only passes it on does not read it: `broker.submit('resize', seal(job))`. Who needs it opens it:
 * `job.open()`.
 *
 * @throws TypeError for what cannot travel, and for functions, streams and objects by reference: those are known to one connection alone.
 */
export function seal<T>(value: T): Sealed<T> {
  const encoder = new Encoder({ send: refuse, receive: () => undefined })
  const json = JSON.stringify(encoder.encode(value))
  return new Sealed<T>([Buffer.from(json), ...encoder.frames], openFrames)
}

function refuse(value: object): undefined {
  if (isReference(value))
    throw new TypeError(
      'A value that is passed by reference cannot be sealed. For a proxy, seal its URI instead',
    )
}
