import type { Request } from '../transport/channel.ts'
import { markFatal } from './entry-failures.ts'
import {
  encodePacket,
  type Field,
  FieldReader,
  malformedReplyError,
  PACKET_TYPE,
  type Packet,
  type Status,
} from './sftp-packets.ts'
import {
  readStatusCode,
  STATUS_DENIED,
  STATUS_EOF,
  STATUS_NO_FILE,
  STATUS_OK,
  STATUS_UNSUPPORTED,
  statusError,
  writeError,
} from './sftp-status.ts'
import type { BufferedChannel } from './wire.ts'

/** The request that starts SFTP. */
export const SFTP_REQUEST: Request = {
  kind: 'subsystem',
  text: 'sftp',
  greeting: Buffer.concat(encodePacket(PACKET_TYPE.init, [3])),
}

/** The data size per request that every server accepts. */
export const SAFE_REQUEST_BYTES = 32_768
/** The largest data size per request that is ever used. */
const MAX_REQUEST_BYTES = 261_120

const FOLLOWED_LINK: Status = { kind: 'link', isFollowed: true, size: null, mode: 0o777, owner: null }

/** Sends SFTP requests and matches them with their replies, which may arrive in any order. */
export class SftpClient {
  /** The maximum data size per request, in bytes. */
  maxRequestBytes: number = SAFE_REQUEST_BYTES
  /**
   * Whether the server announces `lsetstat`, as a current OpenSSH does. Such a server can tell a link from its
   * target, so it gets no requests that test this.
   */
  knowsLinks = false
  /** Whether `rename` can replace an existing file. */
  hasPosixRename = false
  /** The bytes of all write requests whose replies have not arrived. */
  bytesInFlight = 0
  readonly #writeSizes = new Map<number, number>()
  readonly #wire: BufferedChannel
  /** The replies by request id. An entry is null until its reply has arrived. */
  readonly #replies = new Map<number, Packet | null>()
  readonly #waiting = new Map<number, { resolve(reply: Packet): void; reject(error: unknown): void }>()
  #hasOpenSshExtensions = false
  #nextId = 0
  #failure: unknown = null

  constructor(wire: BufferedChannel) {
    this.#wire = wire
  }

  /** Reads the server's greeting. */
  async start(): Promise<void> {
    const { type, body } = await this.#readPacket()
    if (type !== PACKET_TYPE.version) throw malformedReplyError()
    const extensions = Buffer.concat(body)
    this.#hasOpenSshExtensions = extensions.includes('@openssh.com')
    this.knowsLinks = extensions.includes('lsetstat@openssh.com')
    this.hasPosixRename = extensions.includes('posix-rename@openssh.com')
    if (!extensions.includes('limits@openssh.com')) return
    const limits = await this.#awaitOptional(
      this.send(PACKET_TYPE.extended, 'limits@openssh.com'),
      PACKET_TYPE.extendedReply,
    )
    if (limits === null) return

    // Skip the maximum packet length
    limits.uint64()
    const read = limits.uint64()
    const write = limits.uint64()
    this.maxRequestBytes = Math.min(read || MAX_REQUEST_BYTES, write || MAX_REQUEST_BYTES, MAX_REQUEST_BYTES)
  }

  /** Sends a request, and returns its id. */
  send(type: number, ...fields: readonly Field[]): number {
    const id = this.#nextId++ % 2 ** 32
    this.#replies.set(id, null)
    this.#wire.write(...encodePacket(type, [id, ...fields]))
    return id
  }

  sendWrite(handle: Buffer, position: number, data: Uint8Array): number {
    const id = this.send(PACKET_TYPE.write, handle, BigInt(position), data)
    this.#writeSizes.set(id, data.length)
    this.bytesInFlight += data.length
    return id
  }

  /** Sends a request, and resolves to whether the server has carried it out. */
  async attempt(type: number, ...fields: readonly Field[]): Promise<boolean> {
    return readStatusCode(await this.#awaitReply(this.send(type, ...fields))) === STATUS_OK
  }

  async #readPacket(): Promise<Packet & { id: number }> {
    const head = await this.#wire.read(9)
    const length = head.readUInt32BE(0) - 5
    const type = head.readUInt8(4)
    const id = head.readUInt32BE(5)
    if (length < 0 || length > MAX_REQUEST_BYTES + 1024) throw malformedReplyError()
    if (type !== PACKET_TYPE.data) return { type, id, body: await this.#wire.readChunks(length) }
    if (length < 4 || (await this.#wire.read(4)).readUInt32BE() !== length - 4) throw malformedReplyError()
    return { type, id, body: await this.#wire.readChunks(length - 4) }
  }

  async #awaitReply(id: number): Promise<Packet> {
    const reply =
      this.#replies.get(id) ??
      (await new Promise<Packet>((resolve, reject) => {
        if (this.#waiting.set(id, { resolve, reject }).size === 1) void this.#readReplies()
      }))
    this.#replies.delete(id)
    return reply
  }

  /** Reads packets as long as a reply is awaited. */
  async #readReplies(): Promise<void> {
    try {
      while (this.#waiting.size > 0) {
        if (this.#failure !== null) throw this.#failure
        const packet = await this.#readPacket()
        if (this.#replies.get(packet.id) !== null) throw malformedReplyError()
        this.#replies.set(packet.id, packet)
        this.bytesInFlight -= this.#writeSizes.get(packet.id) ?? 0
        this.#writeSizes.delete(packet.id)
        this.#waiting.get(packet.id)?.resolve(packet)
        this.#waiting.delete(packet.id)
      }
    } catch (error) {
      this.#failure = markFatal(error)
      for (const { reject } of this.#waiting.values()) reject(error)
      this.#waiting.clear()
    }
  }

  async #awaitRequired(id: number, wanted: number, what: string): Promise<FieldReader> {
    const reply = await this.#awaitReply(id)
    if (reply.type !== wanted) throw statusError(reply, what)
    return new FieldReader(reply.body)
  }

  async #awaitOptional(id: number, wanted: number): Promise<FieldReader | null> {
    const { type, body } = await this.#awaitReply(id)
    return type === wanted ? new FieldReader(body) : null
  }

  /**
   * Waits for a request to succeed.
   *
   * @param what the start of the error message
   */
  async awaitSuccess(id: number, what: string): Promise<void> {
    const reply = await this.#awaitReply(id)
    if (readStatusCode(reply) !== STATUS_OK) throw statusError(reply, what)
  }

  /** Like {@link awaitSuccess}, for a request that stores data: a write, or the close of a written file. */
  async awaitWritten(id: number, what: string): Promise<void> {
    const reply = await this.#awaitReply(id)
    if (readStatusCode(reply) !== STATUS_OK) throw writeError(reply, what)
  }

  /** Resolves to the data of a read request, or to null at the end of the file. */
  async awaitData(id: number, what: string): Promise<Uint8Array[] | null> {
    const reply = await this.#awaitReply(id)
    if (reply.type === PACKET_TYPE.data) return reply.body
    if (readStatusCode(reply) === STATUS_EOF) return null
    throw statusError(reply, what)
  }

  /** Opens a file, and resolves to its handle. */
  async open(what: string, ...fields: readonly Field[]): Promise<Buffer> {
    return (
      await this.#awaitRequired(this.send(PACKET_TYPE.open, ...fields), PACKET_TYPE.handle, what)
    ).bytes()
  }

  /** Yields the members of a folder. A link's attributes describe the link, not its target. */
  async *list(folder: string): AsyncIterable<Status & { readonly name: string }> {
    const what = `The folder ${JSON.stringify(folder)} cannot be read`
    const handle = (
      await this.#awaitRequired(this.send(PACKET_TYPE.opendir, folder), PACKET_TYPE.handle, what)
    ).bytes()

    for (let dotCount = 0; ;) {
      const reply = await this.#awaitReply(this.send(PACKET_TYPE.readdir, handle))
      if (reply.type !== PACKET_TYPE.name && readStatusCode(reply) !== STATUS_EOF)
        throw statusError(reply, what)
      const fields = new FieldReader(reply.body)
      const count = reply.type === PACKET_TYPE.name ? fields.uint32() : 0
      if (count === 0) break
      for (let at = 0; at < count; at++) {
        const name = fields.bytes().toString()
        // Skip the long name, which is a line in the format of `ls -l`
        fields.bytes()
        const status = fields.status()
        if (!/^\.\.?$/.test(name) || ++dotCount > 2) yield { name, ...status }
      }
    }

    await this.awaitSuccess(this.send(PACKET_TYPE.close, handle), what)
  }

  async readLink(path: string): Promise<string> {
    const what = `The link ${JSON.stringify(path)} cannot be read`
    const fields = await this.#awaitRequired(this.send(PACKET_TYPE.readlink, path), PACKET_TYPE.name, what)
    fields.uint32()
    return fields.bytes().toString()
  }

  /**
   * Resolves to whether the server expects the two paths of a symlink request in OpenSSH's order, which is the
   * reverse of the specification's. `folder` must exist and `missing` must not, so that no link can be created.
   */
  async hasOpenSshLinkOrder(folder: string, missing: string): Promise<boolean> {
    if (!this.#hasOpenSshExtensions) return false
    const lacksParent = async (...paths: string[]) =>
      readStatusCode(await this.#awaitReply(this.send(PACKET_TYPE.symlink, ...paths))) === STATUS_NO_FILE
    const name = `${missing}/link`
    // A server that refuses both orders is taken for OpenSSH, so that each link fails with the server's reason
    return (await lacksParent(folder, name)) || !(await lacksParent(name, folder))
  }

  /** Resolves to whether the server has renamed the file. */
  async rename(from: string, to: string): Promise<boolean> {
    return readStatusCode(await this.#awaitReply(this.#sendRename(from, to))) === STATUS_OK
  }

  /** Resolves to whether the server refuses a rename before it looks for the file. `missing` must not exist. */
  async forbidsRename(missing: string): Promise<boolean> {
    const code = readStatusCode(await this.#awaitReply(this.#sendRename(missing, `${missing}2`)))
    return code === STATUS_DENIED || code === STATUS_UNSUPPORTED
  }

  #sendRename(from: string, to: string): number {
    return this.hasPosixRename
      ? this.send(PACKET_TYPE.extended, 'posix-rename@openssh.com', from, to)
      : this.send(PACKET_TYPE.rename, from, to)
  }

  /** Resolves to the free bytes in a file's file system, or to null if the server does not report them. */
  async readFreeBytes(path: string): Promise<number | null> {
    const fields = await this.#awaitOptional(
      this.send(PACKET_TYPE.extended, 'statvfs@openssh.com', path),
      PACKET_TYPE.extendedReply,
    )
    if (fields === null) return null
    const [, blockBytes = 0, , , freeBlocks = 0] = Array.from({ length: 5 }, () => fields.uint64())
    return blockBytes * freeBlocks
  }

  /** Like `stat`, but describes a link itself if the server can. */
  async lstat(path: string): Promise<Status | null> {
    const [reply, seemsLink] = await Promise.all([
      this.#awaitReply(this.send(PACKET_TYPE.lstat, path)),
      // ProFTPD's lstat describes a link's target, so only readlink shows the link
      !this.knowsLinks && this.#answersReadlink(path),
    ])
    const status = reply.type === PACKET_TYPE.attributes ? new FieldReader(reply.body).status() : null
    // Some servers answer readlink for every path, even for the root folder
    if (seemsLink && status?.kind !== 'link' && !(await this.#answersReadlink('/'))) return FOLLOWED_LINK
    return status ?? (readStatusCode(reply) === STATUS_NO_FILE ? null : this.stat(path))
  }

  async #answersReadlink(path: string): Promise<boolean> {
    return (await this.#awaitOptional(this.send(PACKET_TYPE.readlink, path), PACKET_TYPE.name)) !== null
  }

  /** Like `stat`, for an open file. */
  async fstat(handle: Buffer): Promise<Status | null> {
    const fields = await this.#awaitOptional(this.send(PACKET_TYPE.fstat, handle), PACKET_TYPE.attributes)
    return fields?.status() ?? null
  }

  /** Resolves to a file's attributes, or to null if it does not exist. */
  async stat(path: string): Promise<Status | null> {
    const fields = await this.#awaitOptional(this.send(PACKET_TYPE.stat, path), PACKET_TYPE.attributes)
    return fields?.status() ?? null
  }

  /** Resolves to the absolute path, or to the given path if the server does not report one. */
  async realpath(path: string): Promise<string> {
    const fields = await this.#awaitOptional(this.send(PACKET_TYPE.realpath, path), PACKET_TYPE.name)
    return fields?.uint32() ? fields.bytes().toString() : path
  }
}
