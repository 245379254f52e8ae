import type { MessageLike } from 'czmq'

/** The message format of the Clustered Hashmap Protocol (ZeroMQ RFC 12). */

/** An update of one key. An empty value removes the key. */
export interface Change {
  key: string
  value: string
  /** The sequence number that the server assigned, or 0 if it has not seen this change yet. */
  sequence: number
  /** A unique id, by which a client recognises its own changes. */
  id: Buffer
  /** The time to live in seconds; 0 means no expiry. */
  ttl: number
}

/** The command that requests a snapshot. The subtree follows in the next frame. */
export const SNAPSHOT = 'ICANHAZ?'
/** The key that marks the end of a snapshot. */
export const COMPLETE = 'KTHXBAI'
/** The key of a heartbeat, which carries the latest sequence number. */
export const HEARTBEAT = 'HUGZ'
/** The heartbeat value of a standby server, which becomes active when a client requests a snapshot. */
export const READY = 'ready'

/** Encodes a change as five frames: key, sequence, id, properties and value. */
export function encode({ key, value, sequence, id, ttl }: Change): MessageLike[] {
  const number = Buffer.alloc(8)
  number.writeBigUInt64BE(BigInt(sequence))
  return [key, number, id, ttl > 0 ? `ttl=${ttl}\n` : '', value]
}

/** Decodes a change. Returns null for a malformed message, which any peer could send. */
export function decode([key, number, id, properties, value]: Buffer[]): Change | null {
  if (!key || number?.length !== 8 || !id || !properties || !value) return null
  const ttl = Number(/^ttl=(\d+)$/m.exec(String(properties))?.[1] ?? 0)
  // Copy the id, because it is kept for a long time and small frames share memory
  const [sequence, ownId] = [Number(number.readBigUInt64BE()), Buffer.from(id)]
  return { key: String(key), value: String(value), sequence, id: ownId, ttl }
}

/** Encodes a control message: a heartbeat, or the end of a snapshot. */
export function encodeControl(key: string, sequence: number, value = ''): MessageLike[] {
  return encode({ key, value, sequence, id: Buffer.alloc(0), ttl: 0 })
}

/** Derives a server's three addresses, which use consecutive ports. */
export function deriveAddresses(address: string): { snapshots: string; updates: string; changes: string } {
  const [, start, number] = /^(.*?)(\d+)$/.exec(address) ?? []
  if (number === undefined) throw new Error(`an address must end in a number: ${address}`)
  const [snapshots, updates, changes] = [0, 1, 2].map((each) => `${start}${Number(number) + each}`)
  return { snapshots: String(snapshots), updates: String(updates), changes: String(changes) }
}
