import { callOf } from '../../client/link-route.ts'
import { RemoteError } from '../../common/errors.ts'
import { currentOrNone } from '../../interface/call-context.ts'
import { describeMembers, type Introspection } from '../../interface/introspection.ts'
import { type Arguments, findMember } from '../../interface/invoke.ts'
import type { Members } from '../../interface/members.ts'
import { errorToJson } from '../../protocol/error-codec.ts'
import { boundIfAny } from '../../session/forwarding.ts'
import type { BatchOptions, CallOptions, Route, Sent } from '../../session/route.ts'
import { failureOf, WRAPPER } from '../errors.ts'
import { FLAG, type Message } from '../message.ts'
import { CALL, proxyObject } from '../metadata.ts'
import { malformed } from '../values/builder.ts'
import { Converter } from '../values/converter.ts'
import { isRecord, Keywords, PyroObject, type Python, Tuple } from '../values/python.ts'
import type { SerializerName } from '../values/serializers.ts'
import type { CallQueue, Task } from './call-queue.ts'
import type { Connection, Request } from './connection.ts'
import { PyroStream } from './stream.ts'

export interface RouteOptions {
  readonly serializer: SerializerName
  /** Makes the proxy for an argument by reference. Its address may depend on the connection. */
  readonly export: (value: object, connection: Connection) => PyroObject | Promise<PyroObject>
}

/** A call with converted arguments, so that the caller may change its own while the call waits. */
interface Prepared extends Pick<Request, 'method' | 'args' | 'kwargs'> {
  /** As our proxies name it: `name`, `.name` or `=name`. */
  readonly name: string
  /** The arguments by reference, and the proxies in `args` that are still empty. */
  readonly references: readonly (readonly [value: object, proxy: PyroObject])[]
}

type Outcome = { value: unknown } | { failure: object }

/** The proxy for Python if a value is one of our proxies of a Pyro object. */
export function asPyroProxy(value: object): PyroObject | undefined {
  const route = boundIfAny(value)?.route
  return route instanceof PyroRoute ? proxyObject(route.uri, route.members) : undefined
}

/** The route to a Pyro object. */
export class PyroRoute implements Route {
  readonly uri: string
  readonly #queue: CallQueue
  readonly #options: RouteOptions

  constructor(uri: string, queue: CallQueue, options: RouteOptions) {
    this.uri = uri
    this.#queue = queue
    this.#options = options
  }

  get label(): string {
    return this.uri
  }

  /** Null until it has connected. */
  get members(): Members | null {
    return this.#queue.members
  }

  call(method: string, args: Arguments, options: CallOptions): Sent {
    try {
      // Daemons that forward to this route ask like this
      const result = method === 'introspect' ? this.introspect(options) : this.#call(method, args, options)
      return { result, pipe: null }
    } catch (error) {
      return { result: Promise.reject(error as Error), pipe: null }
    }
  }

  #call(method: string, args: Arguments, options: BatchOptions): Promise<unknown> {
    const call = this.#prepare(method === '' ? CALL : method, args)
    const along = alongOf(options)
    const isOneway = (members: Members): boolean =>
      options.oneway === true || members.get(call.name)?.oneway === true
    const run = async (connection: Connection): Promise<unknown> => {
      findMember(connection.members, call.name, this.uri)
      if (call.references.length > 0) await this.#export(call, connection)
      const request = { method: call.method, args: call.args, kwargs: call.kwargs, flags: 0, ...along }
      if (isOneway(connection.members)) return connection.send(request)
      return this.#resultOf(await connection.call(request), connection, options)
    }
    // A one-way call that timed out in the queue would be lost without a word
    return this.#queue.add(
      options.oneway ? { run, isOneway, timeout: Number.POSITIVE_INFINITY } : limited(options, run, isOneway),
    )
  }

  #prepare(name: string, given: Arguments): Prepared {
    const references: [object, PyroObject][] = []
    const converter = new Converter(this.#options.serializer, (value) => {
      const known = asPyroProxy(value)
      if (known) return known
      const proxy = new PyroObject('', {})
      references.push([value, proxy])
      return proxy
    })
    const convert = (value: unknown): Python => converter.convert(value)
    if (name[0] === '.')
      return { name, method: '__getattr__', args: [name.slice(1)], kwargs: null, references }
    if (name[0] === '=') {
      const args = [name.slice(1), convert(Array.isArray(given) ? given[0] : given)]
      return { name, method: '__setattr__', args, kwargs: null, references }
    }
    const all: unknown[] = Array.isArray(given)
      ? [...given]
      : [new Keywords(given as Record<string, unknown>)]
    const keywords = all.at(-1) instanceof Keywords ? Object.entries((all.pop() as Keywords).values) : []
    if (keywords.some(([key]) => key === '__class__'))
      throw new TypeError('A keyword cannot be named __class__')
    const kwargs = new Map(keywords.map(([key, each]) => [key, convert(each)]))
    return { name, method: name, args: all.map(convert), kwargs, references }
  }

  async #export({ references }: Prepared, connection: Connection): Promise<void> {
    for (const [value, proxy] of references)
      for (const field of (await this.#options.export(value, connection)).fields) proxy.fields.set(...field)
  }

  #resultOf(reply: Message, connection: Connection, { annotated, signal }: CallOptions): unknown {
    if (reply.annotations === undefined && (reply.flags & FLAG.STREAM) === 0)
      return connection.resultOf(reply)
    const { STRM: id, ...annotations } = reply.annotations ?? {}
    if (Object.keys(annotations).length > 0) annotated?.(annotations)
    if ((reply.flags & FLAG.STREAM) === 0) return connection.resultOf(reply)
    // The stream keeps this route, and so its connection, from being garbage-collected
    if (id?.length) return new PyroStream(String(id), (task) => this.#queue.add(task), signal)
    throw new RemoteError('The result is an iterator, but the Pyro daemon has ITER_STREAMING turned off')
  }

  async batch(
    given: readonly { method: string; args: Arguments }[],
    options: BatchOptions,
    stop: boolean,
  ): Promise<unknown> {
    const calls = given.map(({ method, args }) => this.#prepare(method, args))
    const along = alongOf(options)
    const run = async (connection: Connection): Promise<Outcome[]> => {
      const refusals = calls.map(({ name }) =>
        refusalOf(() => findMember(connection.members, name, this.uri)),
      )
      const refusal = refusals.find((each) => each !== null)
      if (stop && refusal) return [refusal]
      const known = calls.filter((_, index) => refusals[index] === null)
      for (const each of known) await this.#export(each, connection)
      const args = known.map((each) => new Tuple([each.method, each.args, each.kwargs]))
      const request = { method: '<batch>', args, kwargs: null, flags: FLAG.BATCH, ...along }
      const outcomes = (await this.#runBatch(request, connection, { ...options, stop })).values()
      return refusals.map((each) => each ?? outcomes.next().value).filter((each) => each !== undefined)
    }
    return this.#queue.add(limited(options, run, () => options.oneway === true))
  }

  /** Python ends a batch at the first failure. Unless `stop` is set, the rest is then sent again. */
  async #runBatch(
    request: Request,
    connection: Connection,
    options: BatchOptions & { stop: boolean },
  ): Promise<Outcome[]> {
    const outcomes: Outcome[] = []
    if (options.oneway) {
      for (const args of options.stop ? [request.args] : request.args.map((each) => [each]))
        await connection.send({ ...request, args })
      return outcomes
    }
    // The limit keeps what is sent again after failures from growing with the square of their number
    for (let most = request.args.length; outcomes.length < request.args.length; ) {
      const args = request.args.slice(outcomes.length, outcomes.length + most)
      const results = this.#resultOf(await connection.call({ ...request, args }), connection, options)
      if (!Array.isArray(results) || results.length === 0) throw malformed('a batch has no results')
      for (const each of results)
        outcomes.push(
          isRecord(each) && each.__class__ === WRAPPER
            ? { failure: failureOf(each.exception) }
            : { value: each },
        )
      if (options.stop) break
      most = 2 * results.length
    }
    return outcomes
  }

  cast(method: string, args: Arguments, options: CallOptions): void {
    this.#call(method, args, { ...options, oneway: true }).catch(() => undefined)
  }

  ping(options: CallOptions): Promise<number> {
    const run = async (connection: Connection): Promise<number> => {
      const start = performance.now()
      await connection.ping()
      return performance.now() - start
    }
    return this.#queue.add(limited(options, run)) as Promise<number>
  }

  introspect(options: CallOptions): Promise<Introspection> {
    const run = async ({ members }: Connection): Promise<Introspection> => describeMembers(this.uri, members)
    return this.#queue.add(limited(options, run)) as Promise<Introspection>
  }

  release(): void {
    this.#queue.release()
  }
}

/** A task with the timeout and signal of the options, and of the call in which it is made. */
function limited(options: CallOptions, run: Task['run'], isOneway?: Task['isOneway']): Task {
  const { timeout, signal } = callOf({ object: 0 }, '', [], options)
  return { run, isOneway, timeout, signal }
}

function alongOf({
  annotations,
  correlationId,
}: CallOptions): Pick<Request, 'annotations' | 'correlationId'> {
  return { annotations, correlationId: correlationId ?? currentOrNone()?.correlationId }
}

function refusalOf(check: () => void): Outcome | null {
  try {
    check()
    return null
  } catch (error) {
    return { failure: errorToJson(error, false, (each) => each) }
  }
}
