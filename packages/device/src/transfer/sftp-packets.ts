/**
 * The packet types of SFTP version 3 (draft-ietf-secsh-filexfer-02), the version that all servers support.
 */

import { TransferFailed } from '../target/errors.ts'

export const PACKET_TYPE = {
  init: 1,
  version: 2,
  open: 3,
  close: 4,
  read: 5,
  write: 6,
  realpath: 16,
  stat: 17,
  status: 101,
  handle: 102,
  data: 103,
  name: 104,
  attributes: 105,
  extended: 200,
  extendedReply: 201,
} as const

/** The flags that say which attributes are present. */
export const ATTRIBUTE_FLAGS = { size: 1, owner: 2, permissions: 4 } as const

/** A packet field. A number is 32 bits and a bigint 64; strings and bytes are length-prefixed. */
export type Field = number | bigint | string | Uint8Array

/** Encodes a packet as a list of buffers. The data of a write request is not copied. */
export function encodePacket(type: number, fields: readonly Field[]): Uint8Array[] {
  const parts = fields.flatMap((field) => {
    if (typeof field === 'number') return [uint32(field)]
    if (typeof field === 'bigint') return [uint32(Number(field >> 32n)), uint32(Number(field & 0xffffffffn))]
    const bytes = typeof field === 'string' ? Buffer.from(field) : field
    return [uint32(bytes.length), bytes]
  })
  const length = parts.reduce((sum, part) => sum + part.length, 1)
  const data = type === PACKET_TYPE.write ? parts.splice(-1) : []
  return [Buffer.concat([uint32(length), Buffer.of(type), ...parts]), ...data]
}

function uint32(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(4)
  bytes.writeUInt32BE(value)
  return bytes
}

/** Creates the error for a reply that violates the SFTP protocol. */
export function malformedReplyError(): TransferFailed {
  return new TransferFailed('The device sent an invalid SFTP reply')
}

/** Reads the fields of a packet in order. */
export class FieldReader {
  #rest: Buffer

  constructor(pieces: readonly Uint8Array[]) {
    this.#rest = Buffer.concat(pieces)
  }

  get isEmpty(): boolean {
    return this.#rest.length === 0
  }

  #take(length: number): Buffer {
    if (length > this.#rest.length) throw malformedReplyError()
    const taken = this.#rest.subarray(0, length)
    this.#rest = this.#rest.subarray(length)
    return taken
  }

  uint32(): number {
    return this.#take(4).readUInt32BE()
  }

  uint64(): number {
    return Number(this.#take(8).readBigUInt64BE())
  }

  bytes(): Buffer {
    return this.#take(this.uint32())
  }
}
