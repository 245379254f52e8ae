// Each libzmq socket has one record in its thread. Any layer can add a field to it, and none has to clear that field.
//
// A new socket often gets the pointer of a closed one. So `raw/closing/worker-cleanup.ts` drops the record when it
// closes a socket. It does so again when it opens one, because C code closes sockets without telling us.

import type { Pointer } from '../types.ts'

/** Each record has its values at the indices of their fields. */
const records = new Map<Pointer, unknown[]>()
let fieldCount = 0

/**
 * Holds one value for each socket, until the socket is closed. Use it instead of a `Map` of pointers. A value that
 * refers to the socket's handle keeps the socket from being garbage-collected.
 */
export class SocketField<Value> {
  readonly #index = fieldCount++

  get(socket: Pointer): Value | undefined {
    return records.get(socket)?.[this.#index] as Value | undefined
  }

  has(socket: Pointer): boolean {
    return this.get(socket) !== undefined
  }

  /** Stores a value, and returns it. */
  set(socket: Pointer, value: Value): Value {
    records.getOrInsertComputed(socket, createRecord)[this.#index] = value
    return value
  }

  getOrInsertComputed(socket: Pointer, create: () => Value): Value {
    return this.get(socket) ?? this.set(socket, create())
  }

  delete(socket: Pointer): void {
    const record = records.get(socket)
    if (record) record[this.#index] = undefined
  }

  /** Yields each socket that has a value, with that value. */
  *entries(): Generator<[Pointer, Value]> {
    for (const [socket, record] of records) {
      const value = record[this.#index]
      if (value !== undefined) yield [socket, value as Value]
    }
  }

  *values(): Generator<Value> {
    for (const [, value] of this.entries()) yield value
  }
}

function createRecord(): unknown[] {
  return new Array(fieldCount)
}

/** Drops all fields of a socket. */
export function dropRecord(socket: Pointer): void {
  records.delete(socket)
}
