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

/**
 * Whether `T` is an iterable without named members, such as `Iterable<number>`. Such a type does not reveal
 * whether the actual value is a generator or an array.
 */
type IsIterable<T> =
  T extends Iterable<unknown> ? ([Exclude<keyof T, symbol>] extends [never] ? true : false) : false

/** The item type of an iterable. */
type ItemOf<T> = T extends Iterable<infer Item> ? Item : never

/**
 * The type that a value of type `T` has after it was sent to a peer. Functions return promises, and objects
 * with methods become proxies. Values that cannot be sent become `never`.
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
 * The type that a proxy accepts for a parameter of type `T`. Values that cannot be sent become `never`, even
 * inside arrays and plain objects.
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

/**
 * The type that a callback may return. If the service declares a promise, a plain value is accepted too,
 * because the service receives a promise in either case.
 */
type CallbackResult<Result> = Result extends Promise<infer Value> ? Value | Result : Result

type ReceivedAll<Args extends readonly unknown[]> = { [Index in keyof Args]: Received<Args[Index]> }
type SentAll<Args extends readonly unknown[]> = { [Index in keyof Args]: Sent<Args[Index]> }

/**
 * The promise that a remote call returns. If the result is a stream or an object with methods, you can
 * iterate it or call its methods directly on the promise, without awaiting it first.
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

/**
 * A list with `[arguments, result]` for each overload of a function, up to four. A plain `infer` would see
 * only the last overload.
 */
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
 * Whether a method has the same signature on a proxy as on the service. That is the case if it already
 * returns a promise, and sending changes neither its argument types nor its result type. `Promise<unknown>`
 * always qualifies, because that is how the result of a generic method is inferred.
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
 * The type of a method on a proxy. If no overload changes when it is called remotely, the original type is
 * used, which preserves its type parameters.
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

type HiddenName = `_${string}` | 'then' | 'constructor' | 'introspect' | 'toJSON'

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
