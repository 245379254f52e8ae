import {
  AccessDenied,
  BadRequest,
  Busy,
  ConnectionLost,
  Gone,
  MethodNotFound,
  ServiceNotAvailable,
  SessionExpired,
  Timeout,
  TooLarge,
} from '../../common/errors.ts'
import type { AnyIterator } from '../../session/outflow.ts'
import type { BatchOptions } from '../../session/route.ts'
import { iteratorOf } from '../../session/stream-sources.ts'
import { exception, exceptionOf, WRAPPER } from '../errors.ts'
import { DAEMON, dataOf, FLAG, type Message, pack, TYPE } from '../message.ts'
import { metadataOf } from '../metadata.ts'
import { Builder, type Importer } from '../values/builder.ts'
import { Converter, type Exporter } from '../values/converter.ts'
import { PyroObject, type Python } from '../values/python.ts'
import type { Serializer } from '../values/serializers.ts'
import { randomId } from './references.ts'
import { callOf, type Request, requestOf, runBatch } from './requests.ts'
import type { Target } from './target.ts'

/** What an accepted connection may use. */
export interface Access {
  /** An error if the caller may not even learn the members. Each call then raises it. */
  readonly target: Target | Error
  readonly exporter?: Exporter
  readonly importer?: Importer
  /** Whether it lacks a key that others need. It then keeps the limits of a connection without a handshake. */
  readonly isAnonymous?: boolean
  /** Called once, when the connection has ended and its one-way calls are made. */
  readonly release?: () => void
}

/** Closes a stream, by its id. It is one for all connections, because Python may close a stream over a second one. */
export type StreamIndex = Map<string, () => void>

export interface DispatcherOptions {
  /** The id of the handshake. Calls can name any other, and are refused then. */
  readonly object: string
  readonly access: Access
  readonly streams: StreamIndex
  readonly timeout: number
  readonly maxMessageSize: number
  readonly stacks: boolean
}

interface Reply {
  flags: number
  annotations?: Readonly<Record<string, unknown>>
}

const MOST_STREAMS = 100
/** The errors of a one-way call that has not reached its service. */
const UNDELIVERED = [TooLarge, ServiceNotAvailable, ConnectionLost, SessionExpired, Timeout]

/** Makes the calls of one accepted connection. */
export class Dispatcher {
  readonly #options: DispatcherOptions
  readonly #ended = new AbortController()
  readonly #streams = new Map<string, AnyIterator>()

  constructor(options: DispatcherOptions) {
    this.#options = options
  }

  get hasStreams(): boolean {
    return this.#streams.size > 0
  }

  /** Cancels the running call, unless it is one-way, and closes the streams. */
  end(): void {
    this.#ended.abort(new Error('The Pyro client has disconnected'))
    for (const id of this.#streams.keys()) this.#closeStream(id)
  }

  /** Makes a call, and returns the reply. Rejects if a one-way call is lost, because only the end of the connection can report that. */
  async dispatch(message: Message, serializer: Serializer): Promise<Buffer> {
    const reply: Reply = { flags: 0 }
    let data: string | Buffer
    try {
      data = serializer.write(await this.#run(message, serializer, reply))
    } catch (error) {
      if (message.flags & FLAG.ONEWAY && UNDELIVERED.some((each) => error instanceof each)) throw error
      reply.flags = FLAG.EXCEPTION
      data = serializer.write(exceptionOf(error, serializer.name, this.#options))
    }
    const { sequence, correlationId } = message
    const { flags, annotations } = reply
    return pack(
      { type: TYPE.RESULT, serializer: serializer.id, sequence, correlationId, flags, annotations },
      data,
    )
  }

  async #run(message: Message, serializer: Serializer, reply: Reply): Promise<Python> {
    const { object, access, maxMessageSize, timeout } = this.#options
    if (access.target instanceof Error) throw access.target
    if (message.flags & FLAG.BLOB)
      throw new BadRequest('SerializedBlob is not supported. Send the value itself')
    const request = requestOf(serializer.read(dataOf(message, maxMessageSize), new Builder(access.importer)))
    const converter = new Converter(serializer.name, access.exporter)
    if (request.object === DAEMON) return this.#runAtDaemon(request, access.target, converter, reply)
    if (request.object !== object) throw new AccessDenied(`This connection can call only ${object}`)
    const oneway = (message.flags & FLAG.ONEWAY) !== 0
    const options: BatchOptions = {
      timeout,
      oneway,
      signal: oneway ? undefined : this.#ended.signal,
      annotations: message.annotations,
      correlationId: message.correlationId,
      annotated: (annotations) => {
        reply.annotations = annotations
      },
    }
    if (message.flags & FLAG.BATCH) {
      const { values, failure } = await runBatch(access.target, request.args, options)
      reply.flags = FLAG.BATCH
      return oneway ? null : this.#batchResults(values, failure, converter, serializer)
    }
    const result = await access.target.call(callOf(access.target, request), options)
    const iterator = typeof result === 'object' && result !== null ? iteratorOf(result) : null
    if (iterator && oneway) close(iterator)
    if (oneway) return null
    return iterator ? this.#openStream(iterator, reply) : converter.convert(result)
  }

  #batchResults(
    values: readonly unknown[],
    failure: { error: unknown } | undefined,
    converter: Converter,
    { name }: Serializer,
  ): Python {
    const results: Python[] = []
    try {
      for (const each of values) results.push(converter.convert(each))
      if (failure) throw failure.error
    } catch (error) {
      results.push(new PyroObject(WRAPPER, { exception: exceptionOf(error, name, this.#options) }).fields)
    }
    return results
  }

  #openStream(iterator: AnyIterator, reply: Reply): Python {
    if (this.#streams.size >= MOST_STREAMS || this.#ended.signal.aborted) {
      close(iterator)
      throw new Busy(`A connection can have at most ${MOST_STREAMS} open streams. Close some of them`)
    }
    const id = randomId('stream_')
    this.#streams.set(id, iterator)
    this.#options.streams.set(id, () => this.#closeStream(id))
    reply.flags = FLAG.EXCEPTION | FLAG.STREAM
    reply.annotations = { ...reply.annotations, STRM: id }
    return exception('Pyro5.errors.ProtocolError', ['result of call is an iterator'])
  }

  #closeStream(id: string): void {
    const iterator = this.#streams.get(id)
    this.#streams.delete(id)
    this.#options.streams.delete(id)
    if (iterator) close(iterator)
  }

  async #runAtDaemon(
    { method, args }: Request,
    target: Target,
    converter: Converter,
    reply: Reply,
  ): Promise<Python> {
    const id = typeof args[0] === 'string' ? args[0] : ''
    if (method === 'get_metadata' && id === this.#options.object) return metadataOf(target.members)
    if (method === 'close_stream') this.#options.streams.get(id)?.()
    if (method === 'close_stream' || method === 'ping') return null
    if (method !== 'get_next_stream_item') throw new MethodNotFound(`${DAEMON} does not support this call`)
    const iterator = this.#streams.get(id)
    if (!iterator) throw new Gone('The stream has ended, or belongs to another connection')
    try {
      const { value, done } = await iterator.next()
      if (!done) return converter.convert(value)
      this.#closeStream(id)
      reply.flags = FLAG.EXCEPTION
      return exception('builtins.StopIteration', value === undefined ? [] : [converter.convert(value)])
    } catch (error) {
      this.#closeStream(id)
      throw error
    }
  }
}

/** The reader has left, so an error of the generator's cleanup has no receiver. */
function close(iterator: AnyIterator): void {
  new Promise((resolve) => resolve(iterator.return?.())).catch(() => undefined)
}
