import { TransferFailed } from '../target/errors.ts'
import type { Request } from '../transport/channel.ts'
import { type Field, Fields, HAS, malformed, packetOf, TYPE } from './sftp-packets.ts'
import { quoted, type Wire } from './wire.ts'

/** The request that starts SFTP. */
export const SFTP: Request = {
  kind: 'subsystem',
  text: 'sftp',
  greeting: Buffer.concat(packetOf(TYPE.init, [3])),
}

/** The data size per request that every server accepts, and the largest size that is ever used. */
export const [SMALL, LARGE]: readonly [number, number] = [32_768, 261_120]
const [OK, END] = [0, 1]
const REASONS = ['', 'End of file', 'No such file', 'Permission denied']

interface Packet {
  readonly type: number
  /** The bytes after the request id. For a data packet, the length prefix is removed too. */
  readonly body: Uint8Array[]
}

/** The attributes of a remote file. */
export interface Status {
  readonly size: number | null
  /** The type of the file; `file` if the server does not report one. */
  readonly kind: 'file' | 'folder' | 'other'
}

/** Sends SFTP requests and matches them with their replies, which may arrive in any order. */
export class SftpClient {
  /** The maximum data size per request, in bytes. */
  largest: number = SMALL
  readonly #wire: Wire
  /** The replies by request id. An entry is null until its reply has arrived. */
  readonly #replies = new Map<number, Packet | null>()
  #next = 0

  constructor(wire: Wire) {
    this.#wire = wire
  }

  /** Reads the server's greeting. */
  async start(): Promise<void> {
    const { type, body } = await this.#packet()
    if (type !== TYPE.version) throw malformed()
    if (!Buffer.concat(body).includes('limits@openssh.com')) return
    const limits = await this.#optional(this.send(TYPE.extended, 'limits@openssh.com'), TYPE.extendedReply)
    if (limits === null) return
    const [, read, write] = [limits.uint64(), limits.uint64(), limits.uint64()]
    this.largest = Math.min(read || LARGE, write || LARGE, LARGE)
  }

  /** Sends a request, and returns its id. */
  send(type: number, ...fields: readonly Field[]): number {
    const id = this.#next++ % 2 ** 32
    this.#replies.set(id, null)
    this.#wire.write(...packetOf(type, [id, ...fields]))
    return id
  }

  async #packet(): Promise<Packet & { id: number }> {
    const head = await this.#wire.read(9)
    const [length, type, id] = [head.readUInt32BE(0) - 5, head.readUInt8(4), head.readUInt32BE(5)]
    if (length < 0 || length > LARGE + 1024) throw malformed()
    if (type !== TYPE.data) return { type, id, body: await this.#wire.pieces(length) }
    if (length < 4 || (await this.#wire.read(4)).readUInt32BE() !== length - 4) throw malformed()
    return { type, id, body: await this.#wire.pieces(length - 4) }
  }

  async #reply(id: number): Promise<Packet> {
    for (;;) {
      const reply = this.#replies.get(id)
      if (reply) {
        this.#replies.delete(id)
        return reply
      }
      const packet = await this.#packet()
      if (this.#replies.get(packet.id) !== null) throw malformed()
      this.#replies.set(packet.id, packet)
    }
  }

  async #optional(id: number, wanted: number): Promise<Fields | null> {
    const { type, body } = await this.#reply(id)
    return type === wanted ? new Fields(body) : null
  }

  /**
   * Waits for a request to succeed.
   *
   * @param what the start of the error message
   */
  async done(id: number, what: string): Promise<void> {
    const reply = await this.#reply(id)
    if (codeOf(reply) !== OK) throw refusal(reply, what)
  }

  /** Resolves to the data of a read request, or to null at the end of the file. */
  async data(id: number, what: string): Promise<Uint8Array[] | null> {
    const reply = await this.#reply(id)
    if (reply.type === TYPE.data) return reply.body
    if (codeOf(reply) === END) return null
    throw refusal(reply, what)
  }

  /** Opens a file, and resolves to its handle. */
  async open(what: string, ...fields: readonly Field[]): Promise<Buffer> {
    const reply = await this.#reply(this.send(TYPE.open, ...fields))
    if (reply.type !== TYPE.handle) throw refusal(reply, what)
    return new Fields(reply.body).bytes()
  }

  /** Resolves to a file's attributes, or to null if it does not exist. */
  async status(path: string): Promise<Status | null> {
    const fields = await this.#optional(this.send(TYPE.stat, path), TYPE.attributes)
    if (fields === null) return null
    const flags = fields.uint32()
    const size = flags & HAS.size ? fields.uint64() : null
    if (flags & HAS.owner) fields.uint64()
    const format = flags & HAS.permissions ? fields.uint32() & 0o170000 : 0
    if (format === 0o040000) return { size, kind: 'folder' }
    return { size, kind: format === 0 || format === 0o100000 ? 'file' : 'other' }
  }

  /** Resolves to the absolute path, or to the given path if the server does not report one. */
  async absolute(path: string): Promise<string> {
    const fields = await this.#optional(this.send(TYPE.realpath, path), TYPE.name)
    return fields?.uint32() ? fields.bytes().toString() : path
  }
}

function codeOf({ type, body }: Packet): number {
  if (type !== TYPE.status) throw malformed()
  return new Fields(body).uint32()
}

function refusal(reply: Packet, what: string): TransferFailed {
  const code = codeOf(reply)
  const fields = new Fields(reply.body)
  fields.uint32()
  const said = (fields.isEmpty ? '' : fields.bytes().toString()) || REASONS[code] || `status ${code}`
  // SFTP version 3 has no status code for a full disk
  const hint = said === 'Failure' && what.includes('written') ? '. Its storage may be full' : ''
  return new TransferFailed(`${what} on the device: ${quoted(said)}${hint}`)
}
