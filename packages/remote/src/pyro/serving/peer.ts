import type { Socket } from 'node:net'
import { BadRequest } from '../../common/errors.ts'
import { textOf } from '../../protocol/error-codec.ts'
import {
  dataOf,
  FLAG,
  type Message,
  MessageReader,
  Pyro4Peer,
  pack,
  packPyro4Refusal,
  TYPE,
} from '../message.ts'
import { metadataOf } from '../metadata.ts'
import { Builder, malformed } from '../values/builder.ts'
import { dict, isRecord, type Python } from '../values/python.ts'
import { MARSHAL, SERIALIZERS, type Serializer, serializerWith } from '../values/serializers.ts'
import { type Access, Dispatcher, type DispatcherOptions } from './dispatcher.ts'

/** A client's first message. */
export interface Greeting {
  readonly object: string
  readonly handshake: unknown
  readonly serializer: Serializer
}

export interface PeerOptions extends Omit<DispatcherOptions, 'object' | 'access'> {
  /** Its error's message is the reason for refusing the connection. */
  readonly admit: (greeting: Greeting) => Promise<Access>
  /** Called when the connection has ended, and the calls that it has received are made. */
  readonly finished: () => void
}

/** The size of a handshake, and of what is read ahead while a call runs. */
const SMALL = 64 * 1024
export const HANDSHAKE_TIME = 5000

/** A connection of a Pyro client. Its messages are handled one at a time, and wait as bytes. */
export class Peer {
  readonly #socket: Socket
  readonly #options: PeerOptions
  readonly #reader = new MessageReader(SMALL)
  readonly #timer: NodeJS.Timeout
  #access: Access | undefined
  #dispatcher: Dispatcher | undefined
  #state: 'open' | 'draining' | 'refused' | 'ended' | 'finished' = 'open'
  #isBusy = false
  #written: (() => void) | undefined

  constructor(socket: Socket, options: PeerOptions) {
    this.#socket = socket
    this.#options = options
    this.#timer = setTimeout(() => socket.destroy(), HANDSHAKE_TIME)
    socket.on('data', (chunk: Buffer) => this.#receive(chunk))
    socket.on('drain', () => this.#written?.())
    for (const event of ['error', 'end', 'close']) socket.on(event, () => this.#end())
  }

  /** Ends the connection as soon as it has no call and no stream. */
  drain(): void {
    if (this.#state === 'open' || this.#state === 'refused') this.#state = 'draining'
    if (!this.#isBusy) this.#rest()
  }

  /** Ends the connection, and discards the calls that wait. */
  destroy(): void {
    this.#socket.destroy()
    this.#end()
    this.#finish()
  }

  #receive(chunk: Buffer): void {
    if (this.#state === 'refused') return
    this.#reader.push(chunk)
    if (!this.#isBusy) void this.#work()
    else if (this.#reader.held > SMALL) this.#socket.pause()
  }

  #next(): Message | null {
    return this.#state === 'refused' || this.#state === 'finished' ? null : this.#reader.next()
  }

  /** Never rejects. */
  async #work(): Promise<void> {
    this.#isBusy = true
    try {
      for (let message = this.#next(); message; message = this.#next()) {
        const isOneway = (message.flags & FLAG.ONEWAY) !== 0
        if (this.#state === 'ended' && !isOneway) continue
        const reply = await this.#handle(message)
        if (!isOneway && this.#socket.writable && !this.#socket.write(reply))
          await new Promise<void>((resolve) => {
            this.#written = resolve
          })
      }
    } catch (error) {
      if (error instanceof Pyro4Peer)
        this.#refuse(packPyro4Refusal('"This is a Pyro5 daemon. Pyro4 is not supported"'))
      else this.destroy()
    }
    this.#isBusy = false
    this.#rest()
  }

  #rest(): void {
    if (this.#state === 'ended') this.#finish()
    else if (this.#state === 'draining' && !this.#dispatcher?.hasStreams) this.#socket.destroySoon()
    else if (this.#socket.isPaused()) this.#socket.resume()
  }

  #handle(message: Message): Buffer | Promise<Buffer> {
    if (!this.#dispatcher) return this.#greet(message)
    const { type, serializer: id, sequence } = message
    if (type === TYPE.PING) return pack({ type, serializer: id, sequence, flags: 0 }, 'pong')
    const serializer = serializerWith(id)
    if (type !== TYPE.CALL || !serializer) throw malformed('it is not a call')
    return this.#dispatcher.dispatch(message, serializer)
  }

  async #greet(message: Message): Promise<Buffer> {
    const serializer = serializerWith(message.serializer) ?? SERIALIZERS.serpent
    const reply = (type: number, value: Python): Buffer =>
      pack({ type, serializer: serializer.id, sequence: message.sequence, flags: 0 }, serializer.write(value))
    try {
      const { target } = await this.#admit(greetingIn(message))
      // Without metadata, Python asks for them with a call, whose error it raises with the right class
      const meta = target instanceof Error ? null : metadataOf(target.members)
      return reply(TYPE.ACCEPTED, dict({ handshake: 'hello', meta }))
    } catch (error) {
      const refusal = reply(TYPE.REFUSED, textOf(error instanceof Error ? error.message : error))
      this.#refuse(refusal)
      return refusal
    }
  }

  async #admit(greeting: Greeting): Promise<Access> {
    clearTimeout(this.#timer)
    const access = await this.#options.admit(greeting)
    this.#access = access
    if (this.#state === 'finished') access.release?.()
    const maxMessageSize = access.isAnonymous ? SMALL : this.#options.maxMessageSize
    this.#reader.limit = maxMessageSize
    this.#dispatcher = new Dispatcher({ ...this.#options, maxMessageSize, object: greeting.object, access })
    return access
  }

  /** The rest is read and discarded for a while. A client that is still sending would otherwise not see the reason. */
  #refuse(refusal: Buffer): void {
    if (this.#state !== 'open' && this.#state !== 'draining') return
    this.#state = 'refused'
    this.#socket.end(refusal)
    setTimeout(() => this.#socket.destroy(), HANDSHAKE_TIME).unref()
  }

  #end(): void {
    if (this.#state === 'ended' || this.#state === 'finished') return
    if (this.#state === 'refused') this.#finish()
    else this.#state = 'ended'
    clearTimeout(this.#timer)
    this.#socket.destroy()
    this.#dispatcher?.end()
    this.#written?.()
    if (!this.#isBusy) this.#finish()
  }

  #finish(): void {
    if (this.#state === 'finished') return
    this.#state = 'finished'
    this.#access?.release?.()
    this.#options.finished()
  }
}

function greetingIn(message: Message): Greeting {
  const serializer = serializerWith(message.serializer)
  const name = message.serializer === MARSHAL ? 'marshal' : message.serializer
  if (!serializer)
    throw new BadRequest(`The serializer ${name} is not supported. Use serpent, json or msgpack`)
  const data = message.type === TYPE.CONNECT ? serializer.read(dataOf(message, SMALL), new Builder()) : null
  if (!isRecord(data) || typeof data.object !== 'string') throw malformed('it is not a handshake')
  return { object: data.object, handshake: data.handshake, serializer }
}
