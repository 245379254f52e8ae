import { AccessDenied, BadRequest, Busy, Gone, MethodNotFound } from '../../common/errors.ts'
import { discardStreams } from '../../session/references/held-streams.ts'
import type { BatchOptions } from '../../session/route.ts'
import type { AnyIterator } from '../../session/streams/outflow.ts'
import { reserveForIterator } from '../../session/streams/reservation.ts'
import { getStreamIterator } from '../../session/streams/stream-iterators.ts'
import { createException, EXCEPTION_WRAPPER, errorToException, isUndelivered } from '../errors.ts'
import { DAEMON, FLAG, type Header, MESSAGE_TYPE, type Message, pack, readPayload } from '../message.ts'
import { toMetadata } from '../metadata.ts'
import { readTrace } from '../trace.ts'
import { ValueBuilder } from '../values/builder.ts'
import { Converter } from '../values/converter.ts'
import { ConvertedValue, dict, type PythonValue } from '../values/python.ts'
import type { Serializer } from '../values/serializers.ts'
import type { Access, Greeting } from './access.ts'
import { randomId } from './references.ts'
import { parseRequest, type Request, runBatch, toTargetCall } from './requests.ts'
import type { Target } from './target.ts'

/**
 * Maps stream ids to functions that close the streams. All connections share this map, because Python may
 * close a stream over a different connection than the one that opened it.
 */
export type StreamIndex = Map<string, () => void>

export interface DispatcherOptions {
  readonly greeting: Greeting
  readonly access: Access
  /**
   * The object that the connection calls. If the caller is not allowed to list the object's members, this is
   * instead the error with which every call fails.
   */
  readonly target: Target | Error
  readonly streams: StreamIndex
  readonly timeout?: number | undefined
  readonly ahead?: number | undefined
  readonly maxMessageSize: number
  /** Reserves memory for a decoded call. Returns an error if the budget is exhausted. */
  readonly reserve: (bytes: number) => Error | undefined
}

/** The header of a reply, and the converter for its values. */
interface Reply extends Header {
  flags: number
  annotations: Header['annotations']
  readonly converter: Converter
  /**
   * Set only on the reply to a call that opened a stream. It points to the reply for the stream's latest
   * read, which receives the annotations that the service sets while it produces an item.
   */
  read?: Reply
}

const MAX_STREAMS = 100

/** Dispatches the calls of one accepted connection. */
export class Dispatcher {
  readonly #options: DispatcherOptions
  readonly #endController = new AbortController()
  readonly #streams = new Map<string, { iterator: AnyIterator; openingReply: Reply }>()

  constructor(options: DispatcherOptions) {
    this.#options = options
  }

  get hasStreams(): boolean {
    return this.#streams.size > 0
  }

  /** Cancels the running call, unless it is one-way, and closes the streams. */
  end(): void {
    if (!this.#endController.signal.aborted)
      this.#endController.abort(new Error('The Pyro client has disconnected'))
    for (const id of this.#streams.keys()) this.#closeStream(id)
  }

  /**
   * Runs a call, and returns the reply, or null for a one-way call. Rejects if a one-way call may not have
   * reached its service. The connection is then closed, which is the only way to report the loss to Python.
   */
  async dispatch(message: Message, serializer: Serializer): Promise<Buffer | null> {
    const { access, greeting } = this.#options
    const reply = this.#createReply(message, serializer)
    const options = this.#createCallOptions(message, reply)
    const { oneway } = options

    try {
      const run = (): unknown => this.#run(this.#read(message, serializer), reply, options)
      const result = await (access.around ? access.around(run, options) : run())
      if (oneway) {
        discardStreams(result, 'ignored')
        return null
      }

      const value = this.#openStreamOrConvert(result, reply)
      return pack(reply, serializer.write(value))
    } catch (error) {
      if (oneway && isUndelivered(error)) throw error
      reply.flags = FLAG.EXCEPTION
      return oneway ? null : pack(reply, serializer.write(errorToException(error, serializer.name, greeting)))
    }
  }

  #createReply({ sequence, correlationId }: Message, serializer: Serializer): Reply {
    const converter = new Converter(serializer.name, this.#options.access.exporter)
    return {
      type: MESSAGE_TYPE.RESULT,
      serializer: serializer.id,
      sequence,
      correlationId,
      flags: 0,
      annotations: undefined,
      converter,
    }
  }

  /** Returns the options for a call. The annotations that the service sets are stored in `reply`. */
  #createCallOptions({ flags, annotations, correlationId }: Message, reply: Reply): BatchOptions {
    const { ahead = 0, timeout = Number.POSITIVE_INFINITY } = this.#options
    const oneway = (flags & FLAG.ONEWAY) !== 0
    const signal = oneway ? undefined : this.#endController.signal
    const annotated = (annotations: Header['annotations']): void => {
      const currentReply = reply.read ?? reply
      currentReply.annotations = annotations
    }

    return {
      ahead,
      timeout,
      oneway,
      signal,
      annotations,
      correlationId,
      annotated,
      trace: readTrace(annotations),
    }
  }

  #read(message: Message, serializer: Serializer): Request {
    const { access, maxMessageSize, reserve } = this.#options
    if (message.flags & FLAG.BLOB)
      throw new BadRequest('SerializedBlob is not supported. Send the value itself')
    const data = readPayload(message, maxMessageSize)
    const builder = new ValueBuilder(access.importer)
    const request = parseRequest(serializer.read(data, builder))
    const refusal = reserve(data.length + builder.memory)
    if (refusal) throw refusal
    return request
  }

  #run(request: Request, reply: Reply, options: BatchOptions): unknown {
    const { greeting, target } = this.#options
    if (target instanceof Error) throw target
    if (request.object === DAEMON) return this.#runDaemonMethod(request, target, reply)
    // The handshake has authorised only one object, but each call names its object again. Without this check,
    // a caller could reach other objects without the key
    if (request.object !== greeting.object)
      throw new AccessDenied(`This connection can call only ${greeting.object}`)
    if (request.method === '<batch>')
      return this.#collectBatchResults(runBatch(target, request.args, options), reply)
    return target.call(toTargetCall(target, request), options)
  }

  async #collectBatchResults(values: AsyncIterable<unknown>, reply: Reply): Promise<ConvertedValue> {
    const results: PythonValue[] = []
    try {
      for await (const each of values) results.push(convertResult(reply.converter, each))
    } catch (error) {
      if (results.length === 0 && isUndelivered(error)) throw error
      const exception = errorToException(error, reply.converter.serializer, this.#options.greeting)
      results.push(dict({ __class__: EXCEPTION_WRAPPER, exception }))
    }
    reply.flags = FLAG.BATCH
    return new ConvertedValue(results)
  }

  #runDaemonMethod({ method, args }: Request, target: Target, reply: Reply): unknown {
    const id = typeof args[0] === 'string' ? args[0] : ''
    if (method === 'get_next_stream_item') return this.#nextItem(id, reply)
    if (method === 'get_metadata' && id === this.#options.greeting.object) return toMetadata(target.members)
    if (method === 'close_stream') return this.#options.streams.get(id)?.()
    if (method === 'ping') return null
    throw new MethodNotFound(`${DAEMON} does not support this call`)
  }

  /** Returns the value that Python receives for a result. If the result is a stream, opens it. */
  #openStreamOrConvert(result: unknown, reply: Reply): PythonValue {
    const iterator = typeof result === 'object' && result !== null ? getStreamIterator(result) : null
    return iterator
      ? this.#openStream(reserveForIterator(result as object, iterator), reply)
      : convertResult(reply.converter, result)
  }

  #openStream(iterator: AnyIterator, reply: Reply): PythonValue {
    if (this.#streams.size >= MAX_STREAMS || this.#endController.signal.aborted) {
      closeIterator(iterator)
      throw new Busy(`A connection can have at most ${MAX_STREAMS} open streams. Close some of them`)
    }
    const id = randomId('stream_')
    this.#streams.set(id, { iterator, openingReply: reply })
    this.#options.streams.set(id, () => this.#closeStream(id))
    reply.flags = FLAG.EXCEPTION | FLAG.STREAM
    reply.annotations = { ...reply.annotations, STRM: id }
    return createException('Pyro5.errors.ProtocolError', ['result of call is an iterator'])
  }

  async #nextItem(id: string, reply: Reply): Promise<ConvertedValue> {
    const stream = this.#streams.get(id)
    if (!stream) throw new Gone('The stream has ended, or belongs to another connection')
    stream.openingReply.read = reply
    try {
      const { value, done } = await stream.iterator.next()
      const item = convertResult(reply.converter, value)
      if (!done) return new ConvertedValue(item)
      this.#closeStream(id)
      reply.flags = FLAG.EXCEPTION
      return new ConvertedValue(createException('builtins.StopIteration', value === undefined ? [] : [item]))
    } catch (error) {
      this.#closeStream(id)
      throw error
    }
  }

  #closeStream(id: string): void {
    const iterator = this.#streams.get(id)?.iterator
    this.#streams.delete(id)
    this.#options.streams.delete(id)
    if (iterator) closeIterator(iterator)
  }
}

/** Converts a result or a stream item for Python. If that fails, discards the value's streams and throws. */
function convertResult(converter: Converter, value: unknown): PythonValue {
  try {
    return converter.convert(value)
  } catch (error) {
    discardStreams(value)
    throw error
  }
}

/** Closes an iterator. Errors from its cleanup are ignored, because no reader is left to receive them. */
function closeIterator(iterator: AnyIterator): void {
  Promise.try(() => iterator.return?.()).catch(() => undefined)
}
