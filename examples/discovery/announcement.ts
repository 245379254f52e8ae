/** A node's identity and port. Its IP address is the source address of the beacon. */
export interface Announcement {
  /** A unique id of 16 bytes. */
  id: Buffer
  /** The TCP port on which the node receives messages. */
  port: number
}

/** The prefix that distinguishes these announcements from those of other programs on the same port. */
export const MAGIC = 'CZD1'
const ID_BYTES = 16
const ANNOUNCEMENT_BYTES = MAGIC.length + ID_BYTES + 2

export function encode({ id, port }: Announcement): Buffer {
  const data = Buffer.alloc(ANNOUNCEMENT_BYTES)
  data.write(MAGIC)
  data.set(id, MAGIC.length)
  data.writeUInt16BE(port, ANNOUNCEMENT_BYTES - 2)
  return data
}

/** Decodes an announcement. Returns null for malformed data, which any host could send. */
export function decode(data: Buffer): Announcement | null {
  if (data.length !== ANNOUNCEMENT_BYTES || data.toString('latin1', 0, MAGIC.length) !== MAGIC) return null
  const port = data.readUInt16BE(ANNOUNCEMENT_BYTES - 2)
  return port === 0 ? null : { id: data.subarray(MAGIC.length, ANNOUNCEMENT_BYTES - 2), port }
}
