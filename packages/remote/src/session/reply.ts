import { scoped } from '../common/async-scope.ts'

/** Calls a method of a result that has not arrived; null when it has. */
export type Pipe = (method: string, args: readonly unknown[]) => Promise<unknown> | null

/** Names that are asked for by code that only looks what a value is. */
const NEVER = new Set(['toJSON', 'inspect', 'nodeType', 'asymmetricMatch'])

/**
 * The answer to a call: a promise; a stream that can be iterated before it has arrived; an object whose methods can be
 * called before it has arrived.
 */
export class Reply<T> extends Promise<T> implements AsyncIterable<unknown> {
  /** What `then` makes is an ordinary promise. */
  static override get [Symbol.species](): PromiseConstructor {
    return Promise
  }

  #pipe: Pipe | undefined
  #isOptional = false

  /** The answer that a promise stands for. */
  static of(result: Promise<unknown>, pipe: Pipe | null): Reply<unknown> {
    const reply = result instanceof Reply ? result : new Reply<unknown>((resolve) => resolve(result))
    reply.#pipe = pipe ?? nothing
    return reply
  }

  /** An answer that nobody need wait for, nor for what is called of it: it may fail unheard. */
  static optional(result: Promise<unknown>): Reply<unknown> {
    const reply = Reply.of(result, null)
    reply.#isOptional = true
    reply.catch(() => undefined)
    return reply
  }

  /** The answer to what was called of this one. */
  static after(reply: Reply<unknown>, result: Promise<unknown>): Reply<unknown> {
    return reply.#isOptional ? Reply.optional(result) : Reply.of(result, null)
  }

  /** How its methods are called before it has arrived. */
  static pipeOf(value: object): Pipe | undefined {
    return #pipe in value ? value.#pipe : undefined
  }

  [Symbol.asyncIterator](): AsyncIterator<unknown> {
    return new Late(this)
  }
}

/** Only what no promise has comes here, so an ordinary `await` costs nothing more. */
const fallback = new Proxy(Promise.prototype, {
  get(target, name, receiver) {
    const pipe = Reply.pipeOf(receiver as object)
    if (typeof name === 'symbol' || name in target || NEVER.has(name) || !pipe)
      return Reflect.get(target, name, receiver)
    return (...args: unknown[]) => {
      const reply = receiver as Reply<unknown>
      const later = (): Promise<unknown> => callMember(reply, name, args)
      // Why there is no result is told by this call; nobody need ask the first one
      reply.catch(() => undefined)
      const result = pipe(name, args)
      if (result) retries.set(result, scoped<void, Promise<unknown>>(later))
      return Reply.after(reply, result ?? later())
    }
  },
})
Object.setPrototypeOf(Reply.prototype, fallback)
// `await` takes what says that it is a Promise as it is; of others it makes a promise first, which takes longer
Reflect.defineProperty(Reply.prototype, 'constructor', { value: Promise })

const nothing: Pipe = () => null

const retries = new WeakMap<Promise<unknown>, () => Promise<unknown>>()

/** Returns the function that makes a call of a {@link Pipe} again, once the result that it was called on has arrived. */
export function retryOf(piped: Promise<unknown>): (() => Promise<unknown>) | undefined {
  return retries.get(piped)
}

/** Calls a method of a result, when that is there. */
async function callMember(
  reply: Promise<unknown>,
  method: string,
  args: readonly unknown[],
): Promise<unknown> {
  const value = await reply
  const body: unknown = Reflect.get(Object(value), method)
  if (typeof body !== 'function') throw new TypeError(`The result has no method '${method}'`)
  return Reflect.apply(body, value, args)
}

/** Iterates a stream that has not arrived. */
class Late implements AsyncIterator<unknown> {
  readonly #reply: Promise<unknown>
  #iterator: AsyncIterator<unknown> | null = null

  constructor(reply: Promise<unknown>) {
    this.#reply = reply
  }

  next(): Promise<IteratorResult<unknown>> {
    return this.#iterator?.next() ?? this.#first()
  }

  async #first(): Promise<IteratorResult<unknown>> {
    const value = await this.#reply
    this.#iterator = iteratorOf(value)
    return this.#iterator.next()
  }

  async return(): Promise<IteratorResult<unknown>> {
    const iterator =
      this.#iterator ??
      (await this.#reply.then(
        () => null,
        () => null,
      ))
    await iterator?.return?.()
    return { value: undefined, done: true }
  }
}

/** A method whose type says that it returns an `Iterable` may return a list, too. */
function iteratorOf(value: unknown): AsyncIterator<unknown> {
  if (typeof value === 'object' && value !== null) {
    if (Symbol.asyncIterator in value) return (value as AsyncIterable<unknown>)[Symbol.asyncIterator]()
    if (Array.isArray(value) || value instanceof Set || value instanceof Map) return each(value)
  }
  throw new TypeError('The result is not a stream')
}

async function* each(values: Iterable<unknown>): AsyncGenerator<unknown> {
  yield* values
}
