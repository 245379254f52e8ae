import { bindToScope } from '../common/async-scope.ts'
import { holdArguments } from './references/held-streams.ts'

/**
 * Sends a call to a method of a result that has not arrived yet (pipelining). Returns null, and sends
 * nothing, if the result has already arrived.
 */
export type PipelinedCall = (method: string, args: readonly unknown[]) => Promise<unknown> | null

/** Calls a method of a result that has arrived, with the options of the call that began the chain. */
export type ChainedCall = (result: unknown, method: string, args: readonly unknown[]) => unknown

/**
 * Properties that other code reads to find out what kind of value it has. They are not treated as remote
 * methods.
 */
const PROBED_NAMES = new Set(['toJSON', 'inspect', 'nodeType', 'asymmetricMatch'])

/**
 * The promise that a call returns. Before the result has arrived, it can already be iterated as a stream, and
 * the result's methods can be called on it.
 */
export class Reply<T> extends Promise<T> implements AsyncIterable<unknown> {
  /** Makes `then` return an ordinary promise. */
  static override get [Symbol.species](): PromiseConstructor {
    return Promise
  }

  #pipe: PipelinedCall | undefined
  #callOnResult: ChainedCall = callMethod
  #isOptional = false

  /** Wraps a promise in a reply, unless it already is one. */
  static of(
    result: Promise<unknown>,
    pipe: PipelinedCall | null,
    callOnResult?: ChainedCall,
  ): Reply<unknown> {
    const reply = result instanceof Reply ? result : new Reply<unknown>((resolve) => resolve(result))
    reply.#pipe = pipe ?? noPipelining
    if (callOnResult) reply.#callOnResult = callOnResult
    return reply
  }

  /**
   * Returns a reply that need not be awaited. If it fails, there is no unhandled rejection. The same holds
   * for the calls that are made on it.
   */
  static optional(result: Promise<unknown>): Reply<unknown> {
    const reply = Reply.of(result, null)
    reply.#isOptional = true
    reply.catch(() => undefined)
    return reply
  }

  /**
   * Wraps `result`, the promise of a call that was made on `reply`. If `reply` was created by
   * `Reply.optional`, the new reply need not be awaited either.
   */
  static chain(reply: Reply<unknown>, result: Promise<unknown>): Reply<unknown> {
    return Reply.of(reply.#isOptional ? Reply.optional(result) : result, null, reply.#callOnResult)
  }

  /** Waits for a result, and calls one of its methods. */
  static callMember(reply: Reply<unknown>, method: string, args: readonly unknown[]): Promise<unknown> {
    return holdArguments(
      args,
      reply.then((result) => reply.#callOnResult(result, method, args)),
    )
  }

  /** Returns the function that calls methods of a reply's result before it has arrived. */
  static pipeOf(value: object): PipelinedCall | undefined {
    return #pipe in value ? value.#pipe : undefined
  }

  [Symbol.asyncIterator](): AsyncIterator<unknown> {
    return new PendingStreamIterator(this)
  }
}

/**
 * The prototype that turns an unknown property of a reply into a call on its result. It is reached only for
 * properties that a reply does not have itself, so an ordinary `await` costs nothing extra.
 */
const pipeliningPrototype = new Proxy(Promise.prototype, {
  get(target, name, receiver) {
    const pipe = Reply.pipeOf(receiver as object)
    if (typeof name === 'symbol' || name in target || PROBED_NAMES.has(name) || !pipe)
      return Reflect.get(target, name, receiver)
    return (...args: unknown[]) => {
      const reply = receiver as Reply<unknown>
      const callOnResult = (): Promise<unknown> => Reply.callMember(reply, name, args)
      // If the first call fails, the call on its result rejects, too. So the first call must not also cause
      // an unhandled rejection
      reply.catch(() => undefined)
      const result = pipe(name, args)
      if (result) retries.set(result, bindToScope<void, Promise<unknown>>(callOnResult))
      return Reply.chain(reply, result ?? callOnResult())
    }
  },
})
Object.setPrototypeOf(Reply.prototype, pipeliningPrototype)
// Make a reply's `constructor` be Promise. `await` then uses the reply directly, instead of wrapping it in a
// new promise, which is slower
Reflect.defineProperty(Reply.prototype, 'constructor', { value: Promise })

const noPipelining: PipelinedCall = () => null

const retries = new WeakMap<Promise<unknown>, () => Promise<unknown>>()

/**
 * Returns a function that retries a pipelined call without pipelining. That function waits for the first
 * call's result, and then calls the method on it.
 */
export function retryOf(piped: Promise<unknown>): (() => Promise<unknown>) | undefined {
  return retries.get(piped)
}

/** Calls a method of a value, without options. */
export function callMethod(value: unknown, method: string, args: readonly unknown[]): unknown {
  const body: unknown = Reflect.get(Object(value), method)
  if (typeof body !== 'function') throw new TypeError(`The result has no method '${method}'`)
  return Reflect.apply(body, value, args)
}

/** Iterates a stream that has not arrived yet. */
class PendingStreamIterator implements AsyncIterator<unknown> {
  readonly #reply: Promise<unknown>
  #iterator: AsyncIterator<unknown> | null = null
  #hasLeft = false

  constructor(reply: Promise<unknown>) {
    this.#reply = reply
  }

  next(): Promise<IteratorResult<unknown>> {
    return this.#iterator?.next() ?? this.#readFirst()
  }

  async #readFirst(): Promise<IteratorResult<unknown>> {
    const iterator = await this.#open()
    return this.#hasLeft ? { value: undefined, done: true } : iterator.next()
  }

  async #open(): Promise<AsyncIterator<unknown>> {
    const value = await this.#reply
    this.#iterator ??= getResultIterator(value)
    return this.#iterator
  }

  async return(): Promise<IteratorResult<unknown>> {
    this.#hasLeft = true
    const iterator = this.#iterator ?? (await this.#open().catch(() => null))
    await iterator?.return?.()
    return { value: undefined, done: true }
  }
}

/**
 * Returns an async iterator for a result. A method typed as returning an `Iterable` may also return an array,
 * set or map.
 */
function getResultIterator(value: unknown): AsyncIterator<unknown> {
  if (typeof value === 'object' && value !== null) {
    if (Symbol.asyncIterator in value) return (value as AsyncIterable<unknown>)[Symbol.asyncIterator]()
    if (Array.isArray(value) || value instanceof Set || value instanceof Map) return toAsyncIterator(value)
  }
  throw new TypeError('The result is not a stream')
}

async function* toAsyncIterator(values: Iterable<unknown>): AsyncGenerator<unknown> {
  yield* values
}
