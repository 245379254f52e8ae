import { createLinkCall } from '../../client/link-route.ts'
import { ConnectionLost, RemoteError } from '../../common/errors.ts'
import { currentOrNone } from '../../interface/call-context.ts'
import { describeMembers, type Introspection } from '../../interface/introspection.ts'
import { type Arguments, findMember } from '../../interface/invoke.ts'
import { listMemberNames, type MemberNames } from '../../interface/member-names.ts'
import type { Member, Members } from '../../interface/members.ts'
import { warnOfLostCast } from '../../protocol/delivery-warning.ts'
import { errorToJson } from '../../protocol/error-codec.ts'
import { findBinding } from '../../session/references/forwarding.ts'
import type { BatchOptions, Callee, CallOptions, Route, RoutedCall } from '../../session/route.ts'
import { EXCEPTION_WRAPPER, exceptionToJson } from '../errors.ts'
import { FLAG, type Message } from '../message.ts'
import { CALL_METHOD, serialiseProxy } from '../metadata.ts'
import { withTrace } from '../trace.ts'
import { parseUri, toEndpoint } from '../uri.ts'
import { createMalformedError } from '../values/builder.ts'
import { Converter } from '../values/converter.ts'
import { type Dict, isRecord, Keywords, type PythonValue, Tuple } from '../values/python.ts'
import type { CallQueue, Task } from './call-queue.ts'
import type { Connection, ConnectionOptions, Request } from './connection.ts'
import { forwardAnnotations, PyroStream } from './stream.ts'

export interface RouteOptions extends ConnectionOptions {
  /**
   * Creates the Pyro proxy for an argument that is passed by reference. The address in the proxy's URI may
   * depend on the connection.
   */
  readonly export: (value: object, connection: Connection) => Dict | Promise<Dict>
  /** Returns and clears the reason why a connection to a callback was last refused. */
  readonly takeRefusal?: () => string | undefined
  /** Whether the running code is a callback that Python has called. */
  readonly isInCallback?: () => boolean
}

/**
 * A call whose arguments are already converted, so that the caller may modify the originals while it is
 * queued.
 */
interface PreparedCall extends Request {
  /** The member name: `name` for a method, `.name` to get an attribute, or `=name` to set one. */
  readonly name: string
  /**
   * The arguments passed by reference, each paired with the empty dict that stands for it in `args`. The dict
   * is filled with a Pyro proxy once the connection is open.
   */
  readonly references: readonly (readonly [value: object, proxy: Dict])[]
}

const NO_KEYWORDS: Dict = new Map()

type Outcome = { value: unknown } | { failure: object }

/** Serialises a proxy of a Pyro object for Python. Returns undefined for any other value. */
export function asPyroProxy(value: object): Dict | undefined {
  const route = findBinding(value)?.route
  return route instanceof PyroRoute ? serialiseProxy(route.uri, route.queue.members) : undefined
}

/** The route to a Pyro object. */
export class PyroRoute implements Route {
  readonly uri: string
  readonly label: string
  readonly queue: CallQueue
  readonly #options: RouteOptions

  constructor(uri: string, queue: CallQueue, options: RouteOptions) {
    this.uri = uri
    this.label = uri
    this.queue = queue
    this.#options = options
  }

  get memberNames(): MemberNames | undefined {
    const { members } = this.queue
    return members && listMemberNames(members, members.size)
  }

  getMemberKind(name: string): Member['kind'] | undefined {
    return this.queue.members?.get(name)?.kind
  }

  get callee(): Callee {
    const uri = parseUri(this.uri)
    return { interface: uri.object, address: uri.protocol === 'PYRO' ? toEndpoint(uri.location) : undefined }
  }

  call(method: string, args: Arguments, options: CallOptions): RoutedCall {
    try {
      return { result: this.#call(method, args, options), pipe: null }
    } catch (error) {
      return { result: Promise.reject(error as Error), pipe: null }
    }
  }

  #call(method: string, args: Arguments, options: BatchOptions): Promise<unknown> {
    const call = this.#prepare(method === '' ? CALL_METHOD : method, args, options)
    const isOneway = (members: Members): boolean =>
      options.oneway === true || members.get(call.name)?.oneway === true
    const run = async (connection: Connection): Promise<unknown> => {
      options.sentTo?.(connection.endpoint)
      // Support `introspect` as this package's services do, unless Python has a method of that name
      if (method === 'introspect' && !connection.members.has(method))
        return describeMembers(this.uri, connection.members)
      findMember(connection.members, call.name, this.uri)
      if (call.references.length > 0) await this.#export(call, connection)
      if (isOneway(connection.members)) return connection.send(call)
      return this.#decodeResult(
        await this.#exchange(call, connection),
        { request: call, connection },
        options,
      )
    }
    // One-way calls have no timeout, because one that expired in the queue would be lost silently
    return options.oneway ? this.queue.add({ run, isOneway }) : this.#enqueue(options, run, isOneway)
  }

  /**
   * Sends a call. If the connection is lost after the callback listener has refused a connection, adds the
   * reason for that refusal to the error. A daemon that cannot reach a callback disconnects without giving a
   * reason itself.
   */
  #exchange(request: Request, connection: Connection): Promise<Message> {
    const { takeRefusal } = this.#options
    takeRefusal?.()
    return connection.call(request).catch((cause: unknown) => {
      const refusal = cause instanceof ConnectionLost && takeRefusal?.()
      if (!refusal) throw cause
      throw new ConnectionLost(`${cause.message}, after a connection to a callback was refused: ${refusal}`, {
        cause,
      })
    })
  }

  /** Queues a task with the timeout and signal of the options and of the enclosing call. */
  #enqueue(options: CallOptions, run: Task['run'], isOneway?: Task['isOneway']): Promise<unknown> {
    const { timeout, signal } = createLinkCall({ object: 0 }, '', [], options)
    return this.queue.add({ run, isOneway, timeout, signal, isFromCallback: this.#options.isInCallback?.() })
  }

  #prepare(name: string, callArguments: Arguments, options: CallOptions): PreparedCall {
    const references: [object, Dict][] = []
    const converter = new Converter(this.#options.serializer.name, (value) => {
      const proxy = asPyroProxy(value) ?? new Map()
      if (proxy.size === 0) references.push([value, proxy])
      return proxy
    })
    const [method, args, kwargs] = toPyroCall(name, callArguments, converter)
    const outerCall = currentOrNone()
    const { correlationId = outerCall?.correlationId, trace = outerCall?.traceFields } = options
    const annotations = withTrace(options.annotations, trace)
    return { name, method, args, kwargs, annotations, correlationId, references }
  }

  async #export({ references }: PreparedCall, connection: Connection): Promise<void> {
    for (const [value, proxy] of references)
      for (const field of await this.#options.export(value, connection)) proxy.set(...field)
  }

  #decodeResult(
    reply: Message,
    { request, connection }: { request: Request; connection: Connection },
    options: CallOptions,
  ): unknown {
    const { annotated, signal } = options
    forwardAnnotations(reply, annotated)
    if ((reply.flags & FLAG.STREAM) === 0) return connection.decodeResult(reply)
    const id = String(reply.annotations?.STRM ?? '')
    const { annotations, correlationId } = request
    if (id !== '') return new PyroStream(id, this, { annotations, correlationId, annotated, signal })
    throw new RemoteError('The result is an iterator, but the Pyro daemon has ITER_STREAMING turned off')
  }

  async batch(given: Parameters<Route['batch']>[0], options: BatchOptions, stop: boolean): Promise<unknown> {
    const calls = given.map(({ method, args }) => this.#prepare(method, args, options))
    const run = async (connection: Connection): Promise<Outcome[]> => {
      options.sentTo?.(connection.endpoint)
      const refusals = calls.map(({ name }) => this.#checkMember(name, connection))
      const refusal = refusals.find((each) => each !== null)
      if (stop && refusal) return [refusal]

      const acceptedCalls = calls.filter((_, index) => refusals[index] === null)
      for (const each of acceptedCalls) await this.#export(each, connection)
      const args = acceptedCalls.map((each) => new Tuple([each.method, each.args, each.kwargs ?? null]))
      const request = { ...calls[0], method: '<batch>', args, kwargs: null, flags: FLAG.BATCH }

      if (options.oneway) {
        for (const part of stop ? [args] : args.map((each) => [each]))
          await connection.send({ ...request, args: part })
        return refusals.filter((each) => each !== null)
      }

      const outcomes = (await this.#runBatch(request, connection, { ...options, stop })).values()
      return refusals.map((each) => each ?? outcomes.next().value).filter((each) => each !== undefined)
    }
    return this.#enqueue(options, run, () => options.oneway === true)
  }

  #checkMember(name: string, { members }: Connection): Outcome | null {
    try {
      findMember(members, name, this.uri)
      return null
    } catch (error) {
      return { failure: errorToJson(error, false, (each) => each) }
    }
  }

  /**
   * Runs a batch. Python stops a batch at its first failure. If `stop` is false, the calls after the failure
   * are then sent as a new batch.
   */
  async #runBatch(
    batch: Request,
    connection: Connection,
    options: CallOptions & { stop: boolean },
  ): Promise<Outcome[]> {
    const outcomes: Outcome[] = []
    // Send at most twice as many calls as the last attempt has executed. If all remaining calls were sent
    // again after each failure, the traffic would be quadratic
    for (let maxCalls = batch.args.length; outcomes.length < batch.args.length;) {
      const args = batch.args.slice(outcomes.length, outcomes.length + maxCalls)
      const reply = await this.#exchange({ ...batch, args }, connection)
      const results = this.#decodeResult(reply, { request: batch, connection }, options)
      if (!Array.isArray(results) || results.length === 0)
        throw createMalformedError('a batch has no results')
      for (const value of results) {
        const isFailure = isRecord(value) && value.__class__ === EXCEPTION_WRAPPER
        outcomes.push(isFailure ? { failure: exceptionToJson(value.exception) } : { value })
      }
      if (options.stop) break
      maxCalls = 2 * results.length
    }
    return outcomes
  }

  cast(method: string, args: Arguments, options: CallOptions): Promise<unknown> {
    const delivery = this.#call(method, args, { ...options, oneway: true })
    delivery.catch((error: unknown) => warnOfLostCast(this.#options, error))
    return delivery
  }

  ping(options: CallOptions): Promise<number> {
    const run = async (connection: Connection): Promise<number> => {
      const start = performance.now()
      await connection.ping()
      return performance.now() - start
    }
    return this.#enqueue(options, run) as Promise<number>
  }

  introspect(options: CallOptions): Promise<Introspection> {
    const run = ({ members, endpoint }: Connection): Promise<Introspection> => {
      options.sentTo?.(endpoint)
      return describeMembers(this.uri, members)
    }
    return this.#enqueue(options, run) as Promise<Introspection>
  }

  release(): void {
    this.queue.release()
  }
}

function toPyroCall(
  name: string,
  callArguments: Arguments,
  converter: Converter,
): [method: string, args: PythonValue[], kwargs: PythonValue] {
  const convert = (value: unknown): PythonValue => converter.convert(value)
  if (name[0] === '.') return ['__getattr__', [name.slice(1)], null]
  if (name[0] === '=')
    return [
      '__setattr__',
      [name.slice(1), convert(Array.isArray(callArguments) ? callArguments[0] : callArguments)],
      null,
    ]

  const values: unknown[] = Array.isArray(callArguments)
    ? [...callArguments]
    : [new Keywords(callArguments as Record<string, unknown>)]
  const last = values.at(-1)
  if (!(last instanceof Keywords)) return [name, values.map(convert), NO_KEYWORDS]
  if (Object.hasOwn(last.value, '__class__')) throw new TypeError('A keyword cannot be named __class__')
  const keywords = Object.entries(last.value).map(([key, each]) => [key, convert(each)] as const)
  return [name, values.slice(0, -1).map(convert), new Map(keywords)]
}
