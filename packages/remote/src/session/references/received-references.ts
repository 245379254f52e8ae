import type { References } from '../../protocol/type-codecs.ts'
import { Inflow, type InflowOwner } from '../streams/inflow.ts'
import { findByReference, stubOrigins } from './by-reference.ts'
import { discardStreams } from './held-streams.ts'

/** Returns a wrapper of `table` that passes each stream in a decoded message to `owner.adopt`. */
export function receiveFor(owner: InflowOwner, table: Required<References>): References {
  return {
    pythonTypes: table.pythonTypes,
    send: (value) => table.send(value),
    receive(reference) {
      const value = table.receive(reference)
      if (value instanceof Inflow) owner.adopt(value)
      return value
    },
  }
}

/**
 * Releases the functions, objects and streams in a decoded value that the program will never get. A function
 * or object that the program also received in another message stays valid.
 */
export function releaseReceived(value: unknown): void {
  for (const each of findByReference(value)) stubOrigins.get(each)?.table?.releaseOnce(each)
  discardStreams(value, 'ignored')
}
