import type { Sealed } from '../protocol/sealed.ts'

/** Values that keep their type when they are sent. */
type PlainValue =
  | string
  | number
  | boolean
  | bigint
  | null
  | undefined
  | Date
  | RegExp
  | URL
  | Error
  | ArrayBuffer
  | ArrayBufferView
  | Sealed<unknown>

type AnyFunction = (...args: never) => unknown

/** The names of a type's methods. Values that have methods are sent by reference. */
type MethodNames<T> = { [Name in keyof T]-?: T[Name] extends AnyFunction ? Name : never }[keyof T]

type IsAny<T> = 0 extends 1 & T ? true : false

/** Values that cannot be sent. */
type Unsendable = symbol | WeakMap<WeakKey, unknown> | WeakSet<WeakKey> | WeakRef<WeakKey>

/** Values that are sent as streams, such as generators and the iterator of an array. */
type Stream<Item> = AsyncIterable<Item> | IterableIterator<Item>

/** Whether a type has only symbol members, as `Iterable` does. Its value may be a generator or an array. */
type IsIterable<T> =
  T extends Iterable<unknown> ? ([Exclude<keyof T, symbol>] extends [never] ? true : false) : false

/** The item type of an iterable. */
type ItemOf<T> = T extends Iterable<infer Item> ? Item : never

/**
 * The type of a value at the receiver: functions return promises, and objects with methods become proxies. It
 * is `never` for values that cannot be sent.
 */
export type Received<T> =
  IsAny<T> extends true
    ? T
    : T extends PlainValue
      ? T
      : T extends Unsendable | Promise<unknown>
        ? never
        : T extends Stream<infer Item>
          ? AsyncIterableIterator<Received<Item>>
          : T extends (...args: infer Args) => infer Result
            ? (...args: Args) => Promise<Received<Awaited<Result>>>
            : T extends ReadonlyMap<infer Key, infer Value>
              ? Map<Received<Key>, Received<Value>>
              : T extends ReadonlySet<infer Item>
                ? Set<Received<Item>>
                : T extends readonly unknown[]
                  ? { [Index in keyof T]: Received<T[Index]> }
                  : [MethodNames<T>] extends [never]
                    ? { [Name in keyof T]: Received<T[Name]> }
                    : IsIterable<T> extends true
                      ? AsyncIterable<Received<ItemOf<T>>>
                      : Remote<T>

/**
 * The type of an argument. It is `never` for values that cannot be sent, also inside arrays and plain
 * objects.
 */
export type Sent<T> =
  IsAny<T> extends true
    ? T
    : unknown extends T
      ? T
      : T extends Unsendable | Promise<unknown>
        ? never
        : T extends PlainValue | Stream<unknown>
          ? T
          : T extends (...args: infer Args) => infer Result
            ? (...args: ReceivedAll<Args>) => CallbackResult<Result>
            : T extends readonly unknown[]
              ? { [Index in keyof T]: Sent<T[Index]> }
              : [MethodNames<T>] extends [never]
                ? { [Name in keyof T]: Sent<T[Name]> }
                : T

/** The return type of a callback. The peer awaits the result in any case, so it need not be a promise. */
type CallbackResult<Result> = Result extends Promise<infer Value> ? Value | Result : Result

type ReceivedAll<Args extends readonly unknown[]> = { [Index in keyof Args]: Received<Args[Index]> }
type SentAll<Args extends readonly unknown[]> = { [Index in keyof Args]: Sent<Args[Index]> }

/**
 * The result of a call. You can iterate a stream, or call methods of an object, without awaiting the result
 * first.
 */
export type Answer<T> =
  IsAny<T> extends true
    ? Promise<T>
    : [T] extends [PlainValue]
      ? Promise<T>
      : T extends Stream<infer Item>
        ? Promise<AsyncIterableIterator<Received<Item>>> & AsyncIterable<Received<Item>>
        : T extends readonly unknown[] | ReadonlyMap<unknown, unknown> | ReadonlySet<unknown> | AnyFunction
          ? Promise<Received<T>>
          : [MethodNames<T>] extends [never]
            ? Promise<Received<T>>
            : IsIterable<T> extends true
              ? Promise<Received<T>> & AsyncIterable<Received<ItemOf<T>>>
              : Promise<Received<T>> & Omit<Remote<T>, keyof Promise<unknown>>

/** The arguments and result of each overload of a function. Plain inference sees only the last overload. */
export type Signatures<T> = T extends {
  (...args: infer A): infer Q
  (...args: infer B): infer R
  (...args: infer C): infer S
  (...args: infer D): infer T
}
  ? [[A, Q], [B, R], [C, S], [D, T]]
  : T extends { (...args: infer B): infer R; (...args: infer C): infer S; (...args: infer D): infer T }
    ? [[B, R], [C, S], [D, T]]
    : T extends { (...args: infer C): infer S; (...args: infer D): infer T }
      ? [[C, S], [D, T]]
      : T extends (...args: infer D) => infer T
        ? [[D, T]]
        : []

/** A function with the signatures of all functions in a list. */
export type Overloaded<List> = List extends readonly [infer First, ...infer Rest]
  ? First & Overloaded<Rest>
  : unknown

/**
 * Whether a signature is unchanged for callers, because it returns a promise of a value that keeps its type.
 * Type parameters are inferred as `unknown` here.
 */
type IsSameForCallers<Args, Result> = [Result] extends [never]
  ? false
  : Result extends Promise<infer Value>
    ? unknown extends Value
      ? true
      : [Args, Promise<Value>] extends [SentArguments<Args>, Answer<Value>]
        ? [SentArguments<Args>, Answer<Value>] extends [Args, Promise<Value>]
          ? true
          : false
        : false
    : false

type SentArguments<Args> = Args extends readonly unknown[] ? SentAll<Args> : never

/**
 * The type of a method on a proxy. If its signature is unchanged for callers, it keeps its type, including
 * type parameters.
 */
type RemoteMethod<T, All = Signatures<T>> = false extends {
  [Index in keyof All]: All[Index] extends [infer Args, infer Result] ? IsSameForCallers<Args, Result> : false
}[Extract<keyof All, `${number}`>]
  ? Overloaded<{
      [Index in keyof All]: All[Index] extends [infer Args extends unknown[], infer Result]
        ? (...args: SentAll<Args>) => Answer<Awaited<Result>>
        : never
    }>
  : T

type HiddenName =
  | `_${string}`
  | 'then'
  | 'constructor'
  | 'introspect'
  | 'toJSON'
  // The lifecycle hooks of NestJS
  | `on${'ModuleInit' | 'ModuleDestroy' | 'ApplicationBootstrap' | 'ApplicationShutdown'}`
  | 'beforeApplicationShutdown'

/** The member names of a proxy. Symbols, private members and names that begin with `_` are excluded. */
type RemoteNames<T> = {
  [Name in keyof T]: Name extends string ? (Name extends HiddenName ? never : Name) : never
}[keyof T]

/** Whether a result cannot be sent. A method with such a result cannot be called. */
type IsUnsendable<T> =
  IsAny<T> extends true ? false : [T] extends [never] ? false : [T] extends [Unsendable] ? true : false

/**
 * A proxy of `T`: methods return promises, generators become streams, and attributes must be awaited.
 *
 * @example
 * ```ts
 * const stock: Remote<Stock> = await com.locate<Stock>('com.foo.stock')
 * const price: number = await stock.price('ZMQ')
 * for await (const quote of stock.quotes('ZMQ')) break
 * const open: number = await stock.open
 * ```
 */
export type Remote<T> = {
  readonly [Name in RemoteNames<T>]: Exclude<T[Name], undefined> extends (...args: never) => infer Result
    ? IsUnsendable<Awaited<Result>> extends true
      ? never
      : RemoteMethod<Exclude<T[Name], undefined>>
    : PromiseLike<Received<T[Name]>>
} & Disposable &
  AsyncDisposable

/** The names of the attributes of `T`. */
export type AttributeNames<T> = {
  [Name in RemoteNames<T>]: Exclude<T[Name], undefined> extends AnyFunction ? never : Name
}[RemoteNames<T>]
