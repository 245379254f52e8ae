import type { Socket } from 'node:net'
import { AccessDenied, BadRequest } from '../../common/errors.ts'
import { safeToString } from '../../protocol/error-codec.ts'
import {
  checkSize,
  FLAG,
  MESSAGE_TYPE,
  type Message,
  MessageReader,
  Pyro4PeerError,
  pack,
  packPyro4Refusal,
  readPayload,
} from '../message.ts'
import { DEFAULT_HANDSHAKE, toMetadata } from '../metadata.ts'
import { createMalformedError, ValueBuilder } from '../values/builder.ts'
import { dict, isRecord, type PythonValue } from '../values/python.ts'
import { MARSHAL_ID, SERIALIZERS, SERIALIZERS_BY_ID } from '../values/serializers.ts'
import type { Access, Caller, Greeting } from './access.ts'
import { Dispatcher, type DispatcherOptions } from './dispatcher.ts'
import { type MemoryBudget, SMALL_MESSAGE_BYTES } from './memory.ts'

export interface PeerOptions
  extends Pick<DispatcherOptions, 'streams' | 'timeout' | 'ahead' | 'maxMessageSize'> {
  readonly caller: Caller
  readonly budget: MemoryBudget
  /** Authorises the client. If it throws, the error's message is sent as the reason for the refusal. */
  readonly admit: (greeting: Greeting) => Access
  readonly refused?: (reason: string) => void
}

export const HANDSHAKE_TIMEOUT_MS = 5000
/**
 * How long a large call or its reply may stall. A stalled call would otherwise keep its share of the memory
 * budget.
 */
const STALL_TIMEOUT_MS = 30_000

/**
 * The connection of one Pyro client. Messages are handled one at a time. Those that arrive meanwhile are
 * buffered, and parsed only when their turn comes.
 */
export class Peer {
  /** Resolves after the connection has ended, and the one-way calls that it received have been made. */
  readonly finished: Promise<void>
  readonly #socket: Socket
  readonly #options: PeerOptions
  readonly #reader = new MessageReader((size) => checkSize(size, this.#limit) ?? this.#reserve(size))
  readonly #timer: NodeJS.Timeout
  #limit = SMALL_MESSAGE_BYTES
  #access: Access | undefined
  #dispatcher: Dispatcher | undefined
  #isDraining = false
  #isDiscarding = false
  #isCalling = false
  #wake: (() => void) | undefined

  constructor(socket: Socket, options: PeerOptions) {
    this.#socket = socket
    this.#options = options
    this.#timer = setTimeout(() => socket.destroy(), HANDSHAKE_TIMEOUT_MS)
    socket.on('data', (chunk: Buffer) => this.#receive(chunk))
    socket.on('drain', () => this.#wake?.())
    socket.on('timeout', () => this.#isCalling || this.#end())
    for (const event of ['error', 'end', 'close']) socket.on(event, () => this.#end())
    this.finished = this.#serve()
  }

  /** Ends the connection as soon as it has no call and no stream. */
  drain(): void {
    this.#isDraining = true
    this.#wake?.()
  }

  /** Closes the connection, and discards buffered calls. */
  destroy(): void {
    this.#isDiscarding = true
    this.#end()
  }

  #end(): void {
    this.#socket.destroy()
    this.#dispatcher?.end()
    this.#wake?.()
  }

  /**
   * Reserves memory for a call, or returns an error. Callers without the key can make only small calls, so
   * that they cannot use up the memory budget.
   */
  #reserve(bytes: number): Error | undefined {
    if (bytes > SMALL_MESSAGE_BYTES) this.#socket.setTimeout(STALL_TIMEOUT_MS)
    return this.#access?.isAnonymous
      ? checkSize(bytes, SMALL_MESSAGE_BYTES)
      : this.#options.budget.reserve(this, bytes)
  }

  #receive(chunk: Buffer): void {
    if (this.#isDiscarding) return
    this.#reader.push(chunk)
    if (this.#reader.bufferedBytes > SMALL_MESSAGE_BYTES) this.#socket.pause()
    this.#wake?.()
  }

  /**
   * Resolves when data arrives, the socket's write buffer empties, the connection ends, or `drain()` is
   * called.
   */
  #waitForActivity(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve
    })
  }

  async #serve(): Promise<void> {
    const socket = this.#socket
    for (let message = this.#next(); message || !socket.destroyed; message = this.#next()) {
      if (!message || this.#reader.bufferedBytes <= SMALL_MESSAGE_BYTES) socket.resume()
      if (!message && this.#isDraining && !this.#dispatcher?.hasStreams) socket.destroySoon()
      await (message ? this.#respond(message) : this.#waitForActivity())
    }
    clearTimeout(this.#timer)
    this.#options.budget.free(this)
    this.#access?.release?.()
  }

  #next(): Message | null {
    try {
      return this.#isDiscarding ? null : this.#reader.next()
    } catch (error) {
      if (error instanceof Pyro4PeerError) this.#refuse(packPyro4Refusal())
      else this.destroy()
      return null
    }
  }

  async #respond(message: Message): Promise<void> {
    const socket = this.#socket
    this.#isCalling = true
    try {
      const isSkipped = !socket.writable && (message.flags & FLAG.ONEWAY) === 0
      const reply = isSkipped ? null : await this.#handle(message)
      if (reply && socket.writable) socket.write(reply)
    } catch {
      this.destroy()
    }
    this.#isCalling = false
    while (socket.writableNeedDrain) await this.#waitForActivity()
    if (socket.timeout) socket.setTimeout(0)
    this.#options.budget.free(this)
  }

  #handle(message: Message): Buffer | Promise<Buffer | null> {
    if (!this.#dispatcher) return this.#handleHandshake(message)
    const { type, serializer: id, sequence } = message
    if (type === MESSAGE_TYPE.PING) return pack({ type, serializer: id, sequence, flags: 0 }, 'pong')
    const serializer = SERIALIZERS_BY_ID.get(id)
    if (type !== MESSAGE_TYPE.CALL || !serializer) throw createMalformedError('it is not a call')
    return this.#dispatcher.dispatch(message, serializer)
  }

  async #handleHandshake(message: Message): Promise<Buffer | null> {
    const serializer = SERIALIZERS_BY_ID.get(message.serializer) ?? SERIALIZERS.serpent
    const reply = (type: number, value: PythonValue): Buffer =>
      pack({ type, serializer: serializer.id, sequence: message.sequence, flags: 0 }, serializer.write(value))

    try {
      const greeting = parseGreeting(message, this.#options.caller)
      clearTimeout(this.#timer)
      const access = this.#options.admit(greeting)
      this.#access = access
      const target = await access
        .open()
        .catch((error) => (error instanceof AccessDenied ? error : Promise.reject(error)))

      if (!access.isAnonymous) this.#limit = this.#options.maxMessageSize
      const limits = { maxMessageSize: this.#limit, reserve: (bytes: number) => this.#reserve(bytes) }
      this.#dispatcher = new Dispatcher({ ...this.#options, ...limits, greeting, access, target })

      // If access is denied, accept the connection but send no metadata. Python then requests the metadata
      // with a call, and that call raises `SecurityError`. Refusing the handshake could not raise that class,
      // because a refusal carries only text
      const meta = target instanceof Error ? null : dict(toMetadata(target.members))
      return reply(MESSAGE_TYPE.ACCEPTED, dict({ handshake: DEFAULT_HANDSHAKE, meta }))
    } catch (error) {
      const reason = safeToString(error instanceof Error ? error.message : error)
      this.#options.refused?.(reason)
      this.#refuse(reply(MESSAGE_TYPE.REFUSED, reason))
      return null
    }
  }

  /**
   * Sends a refusal, and discards further input for a while before closing. If the socket were closed at
   * once, a client that is still sending would miss the refusal.
   */
  #refuse(refusal: Buffer): void {
    this.#isDiscarding = true
    if (this.#socket.writable) this.#socket.end(refusal)
    setTimeout(() => this.#socket.destroy(), HANDSHAKE_TIMEOUT_MS).unref()
  }
}

function parseGreeting(message: Message, caller: Caller): Greeting {
  const serializer = SERIALIZERS_BY_ID.get(message.serializer)
  const name = message.serializer === MARSHAL_ID ? 'marshal' : message.serializer
  if (!serializer)
    throw new BadRequest(`The serializer ${name} is not supported. Use serpent, json or msgpack`)
  const data =
    message.type === MESSAGE_TYPE.CONNECT
      ? serializer.read(readPayload(message, SMALL_MESSAGE_BYTES), new ValueBuilder())
      : null
  if (!isRecord(data) || typeof data.object !== 'string') throw createMalformedError('it is not a handshake')
  return { ...caller, object: data.object, handshake: data.handshake, serializer }
}
