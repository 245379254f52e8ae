import type { Socket } from 'node:net'
import { ConnectionLost } from '../../common/errors.ts'
import type { Members } from '../../interface/members.ts'
import { errorFromJson } from '../../protocol/error-codec.ts'
import { failureOf, refusalOf, SECURITY_ERROR } from '../errors.ts'
import {
  DAEMON,
  dataOf,
  FLAG,
  type Header,
  type Message,
  MessageReader,
  pack,
  sizeRefusal,
  TYPE,
} from '../message.ts'
import { membersOfMetadata } from '../metadata.ts'
import { type DirectUri, endpointOf } from '../uri.ts'
import { Builder, type Importer, malformed } from '../values/builder.ts'
import { dict, isRecord, type Python, Tuple } from '../values/python.ts'
import { MARSHAL, type Serializer } from '../values/serializers.ts'

/** A call in Pyro's format. */
export interface Request extends Partial<Pick<Header, 'annotations' | 'correlationId' | 'flags'>> {
  /** Default: the object of the connection. */
  readonly object?: string
  readonly method: string
  readonly args: Python[]
  /** Null for attributes and batches. Default: an empty dict. */
  readonly kwargs?: Python
}

export interface ConnectionOptions {
  readonly serializer: Serializer
  readonly maxMessageSize: number
}

/**
 * A daemon closes the connection after sending one of these errors, so a further call on it would be lost.
 */
const FATAL: readonly unknown[] = [SECURITY_ERROR, 'Pyro5.errors.SerializeError']

/** A connection to one object of a daemon. It carries one call at a time. */
export class Connection {
  readonly socket: Socket
  /** The daemon's address, as traces report it. */
  readonly endpoint: string
  /** Whether the connection was lost between two calls, so that no call has reported the loss. */
  isLostUnnoticed = false
  members: Members = new Map()
  importer: Importer | undefined
  readonly #object: string
  readonly #options: ConnectionOptions
  readonly #reader = new MessageReader((size) => sizeRefusal(size, this.#options.maxMessageSize))
  #sequence = 0
  #isClosed = false
  #awaited: { resolve: (message: Message) => void; reject: (error: unknown) => void } | null = null

  constructor(socket: Socket, { object, location }: DirectUri, options: ConnectionOptions) {
    this.socket = socket
    this.endpoint = endpointOf(location)
    this.#object = object
    this.#options = options
    const lost = (cause?: unknown): void => this.#lose(cause)
    socket.on('data', (chunk: Buffer) => this.#receive(chunk))
    socket.on('error', lost).on('end', lost)
  }

  get isOpen(): boolean {
    return !this.socket.destroyed
  }

  /** Closes the connection. A pending call rejects with `error`. */
  close(error?: unknown): void {
    this.#isClosed = true
    this.#awaited?.reject(error ?? lostError(undefined))
    this.#awaited = null
    this.socket.destroy()
  }

  #lose(cause: unknown): void {
    if (!this.#isClosed && !this.#awaited) this.isLostUnnoticed = true
    this.close(lostError(cause))
  }

  #receive(chunk: Buffer): void {
    try {
      this.#reader.push(chunk)
      for (let message = this.#reader.next(); message && this.isOpen; message = this.#reader.next()) {
        // A refusal may have the wrong sequence number, because the daemon may not have read it
        if (!this.#awaited || (message.sequence !== this.#sequence && message.type !== TYPE.REFUSED))
          throw malformed('it is not the reply to our call')
        this.#awaited.resolve(message)
        this.#awaited = null
        if (message.data instanceof Error) this.close()
      }
    } catch (error) {
      this.#lose(error)
    }
  }

  #pack(
    type: number,
    value: Python,
    { flags = 0, annotations, correlationId }: Partial<Request> = {},
  ): Buffer {
    const { serializer } = this.#options
    this.#sequence = (this.#sequence + 1) & 0xffff
    const header = {
      type,
      serializer: serializer.id,
      flags,
      sequence: this.#sequence,
      annotations,
      correlationId,
    }
    return pack(header, serializer.write(value))
  }

  #packCall(request: Request): Buffer {
    const { object = this.#object, method, args, kwargs = dict({}) } = request
    const isJson = this.#options.serializer.name === 'json'
    const call = isJson
      ? dict({ object, method, params: args, kwargs })
      : new Tuple([object, method, args, kwargs])
    return this.#pack(TYPE.CALL, call, request)
  }

  #exchange(bytes: Buffer): Promise<Message> {
    return new Promise((resolve, reject) => {
      this.#awaited = { resolve, reject }
      if (this.isOpen) this.socket.write(bytes)
      else this.close()
    })
  }

  #read(message: Message): unknown {
    const data = dataOf(message, this.#options.maxMessageSize)
    if (message.serializer === MARSHAL && message.type === TYPE.REFUSED) return marshalText(data)
    return this.#options.serializer.read(data, new Builder(this.importer))
  }

  /** Sends the handshake, and returns the daemon's handshake data. */
  async greet(handshake: Python, uri: string): Promise<unknown> {
    const reply = await this.#exchange(this.#pack(TYPE.CONNECT, dict({ handshake, object: this.#object })))
    const value = this.#read(reply)
    if (reply.type === TYPE.REFUSED) throw refusalOf(value, uri)
    if (reply.type !== TYPE.ACCEPTED || !isRecord(value))
      throw malformed('it is not the reply to a handshake')
    const request = { object: DAEMON, method: 'get_metadata', args: [this.#object] }
    this.members = membersOfMetadata(value.meta ?? this.resultOf(await this.call(request)))
    return value.handshake
  }

  call(request: Request): Promise<Message> {
    return this.#exchange(this.#packCall(request))
  }

  /** Sends a one-way call. Resolves when the OS has accepted the bytes. */
  send(request: Request): Promise<undefined> {
    const bytes = this.#packCall({ ...request, flags: (request.flags ?? 0) | FLAG.ONEWAY })
    return new Promise((resolve, reject) => {
      this.socket.write(bytes, (error) => {
        if (!error) return resolve(undefined)
        this.close()
        reject(lostError(error))
      })
    })
  }

  ping(): Promise<Message> {
    return this.#exchange(this.#pack(TYPE.PING, null))
  }

  /** Decodes a reply. Returns its value, or throws its exception. */
  resultOf(reply: Message): unknown {
    const value = this.#read(reply)
    if ((reply.flags & FLAG.EXCEPTION) === 0) return value
    if (isRecord(value) && FATAL.includes(value.__class__)) this.close()
    throw errorFromJson(failureOf(value), (each) => each)
  }
}

function lostError(cause: unknown): ConnectionLost {
  if (!(cause instanceof Error)) return new ConnectionLost('The connection to the Pyro daemon has ended')
  return new ConnectionLost(`The connection to the Pyro daemon has failed: ${cause.message}`, { cause })
}

/**
 * Decodes a marshal string, whose length has 1 or 4 bytes. A daemon without free threads always refuses in
 * marshal.
 */
function marshalText(data: Buffer): string {
  return data.toString('utf8', 'zZ'.includes(String.fromCharCode((data[0] ?? 0) & 0x7f)) ? 2 : 5)
}
