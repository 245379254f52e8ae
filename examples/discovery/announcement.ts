/** A node's identity and port. Its IP address is the source address of the beacon. */
export interface Announcement {
  /** A unique id of 16 bytes. */
  id: Buffer
  /** The TCP port on which the node receives messages. */
  port: number
}

/** The prefix that distinguishes these announcements from those of other programs on the same port. */
export const MAGIC = 'CZD1'
const ID_SIZE = 16
const SIZE = MAGIC.length + ID_SIZE + 2

export function encode({ id, port }: Announcement): Buffer {
  const data = Buffer.alloc(SIZE)
  data.write(MAGIC)
  data.set(id, MAGIC.length)
  data.writeUInt16BE(port, SIZE - 2)
  return data
}

/** Decodes an announcement. Returns null for malformed data, which any host could send. */
export function decode(data: Buffer): Announcement | null {
  if (data.length !== SIZE || data.toString('latin1', 0, MAGIC.length) !== MAGIC) return null
  const port = data.readUInt16BE(SIZE - 2)
  return port === 0 ? null : { id: data.subarray(MAGIC.length, SIZE - 2), port }
}
