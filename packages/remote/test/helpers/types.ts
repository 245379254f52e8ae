// Type tests. `tsc` checks which of these lines compile and which do not.
import {
  type Answer,
  assign,
  batch,
  batchSettled,
  call,
  oneway,
  type Remote,
  type Sealed,
  seal,
} from '../../src/index.ts'
import type { Order, Stock } from './stock.ts'

type Same<A, B> = (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false
declare function is<T extends true>(): T

/** An alias for `any`. */
type Whatever = ReturnType<typeof JSON.parse>

interface Tree {
  value: number
  children: Tree[]
}

interface Everything {
  plain(a: number, b?: string): { x: number; when: Date }
  later(): Promise<Map<string, number>>
  order(): Order
  stream(): AsyncGenerator<number>
  callback(on: (quote: number) => void): void
  symbol(value: symbol): void
  weak(value: WeakMap<object, number>): void
  bytes(value: Uint8Array): Buffer
  nested(value: { a: [number, { b: Map<string, Date> }]; c?: readonly string[] }): void
  secret(value: { inside: [symbol] }): void
  promised(value: Promise<number>): void
  untold(): symbol
  anything(value: Whatever): Whatever
  unknown(value: unknown): unknown
  tree(value: Tree): Tree
  feed(items: AsyncIterable<number>): number
  ask(question: (text: string) => string | Promise<string>): (answer: string) => number
  fails(): never
  keep(stock: Remote<Stock>, of: Remote<Order>): Remote<Order>
  optional(a?: number, ...others: string[]): void
  sealed(job: Sealed<Tree>): Sealed<Map<string, number>>
  passedOn(job: Sealed<unknown>): void
  visit(each: (order: Order, count: number) => Promise<string>): void
  maybe?(a: number): string
  inside(): { weak: WeakMap<object, number>; late: Promise<number>; count: number }
  values(): IterableIterator<number>
  each(): Iterable<number>
  get(id: string): Promise<string>
  get(id: number): Promise<number>
  open(id: string): Order
  open(id: number, more?: boolean): string
  same<Value>(value: Value): Promise<Value>
  field<Key extends 'a' | 'b'>(key: Key): Promise<{ a: number; b: string }[Key]>
  readonly size: number
  _private(): void
  then(): void
}

declare const everything: Remote<Everything>
declare const stock: Remote<Stock>

export async function checkValidUses(): Promise<void> {
  is<Same<Answer<number>, Promise<number>>>()
  const { x, when }: { x: number; when: Date } = await everything.plain(1)
  const later: Map<string, number> = await everything.later()
  const total: string = await everything.order().total()
  const order: Remote<Order> = await everything.order()
  for await (const each of everything.stream()) each.toFixed()
  await everything.callback((quote) => quote.toFixed())
  const size: number = await everything.size
  const bytes: Buffer = await everything.bytes(new Uint8Array(1))
  const [price, count]: [string, number] = await batch(stock, (each) => [each.price('A'), each.count()])
  await call(stock, { timeout: 10 }).price('A')
  for await (const quote of call(stock, { ahead: 0 }).quotes(3)) quote.toFixed()
  await everything.nested({ a: [1, { b: new Map([['x', new Date()]]) }], c: ['d'] })
  const anything: string = await everything.anything(Symbol('whatever'))
  const unknown: unknown = await everything.unknown(undefined)
  const tree: Tree = await everything.tree({ value: 1, children: [{ value: 2, children: [] }] })
  const fed: number = await everything.feed(stock.quotes(3))
  const told: number = await (await everything.ask(async (text) => text.trim()))('yes')
  const passedOn: string = await everything.keep(stock, order).total()
  await everything.fails().catch(() => undefined)
  await everything.optional()
  await everything.optional(1, 'a', 'b')
  const answer: Map<string, number> = (await everything.sealed(seal({ value: 1, children: [] }))).open()
  await everything.passedOn(seal({ value: 1 }))
  // An object that a service passes to a callback is remote too
  await everything.visit(async (order, count) => (await order.total()).repeat(count))
  await everything.visit((_, count) => count.toFixed())
  const maybe: string = await everything.maybe(1)
  const { count: inside }: { count: number } = await everything.inside()
  for await (const each of everything.values()) each.toFixed()
  for await (const each of everything.each()) each.toFixed()
  for await (const each of await everything.each()) each.toFixed()
  // Overloads are preserved, and so are the type parameters of asynchronous methods
  const [got, gotToo]: [string, number] = [await everything.get('a'), await everything.get(1)]
  const [opened, name]: [string, string] = [
    await everything.open('a').total(),
    await everything.open(1, true),
  ]
  const [same, field]: [number, string] = [await everything.same(5), await everything.field('b')]
  const [batched]: [string] = await batch(everything, (each) => [each.get('a')])
  oneway(everything).get('a')
  void [got, gotToo, opened, name, same, field, batched]
  oneway(everything).plain(1)
  await assign(everything, 'size', 5)
  const settled: PromiseSettledResult<unknown>[] = await batchSettled(stock, (each) => [each.count()])
  {
    await using scoped = everything
    void scoped
  }
  void [maybe, inside, answer, anything, unknown, tree, fed, told, settled, passedOn]
  void [x, when, later, total, order, size, bytes, price, count]
}

export async function checkInvalidUses(): Promise<void> {
  // @ts-expect-error: a wrong argument
  await everything.plain('1')
  // @ts-expect-error: an argument is missing
  await everything.plain()
  // @ts-expect-error: no such method
  await everything.other()
  // @ts-expect-error: symbols cannot be sent
  await everything.symbol(Symbol('x'))
  // @ts-expect-error: a WeakMap cannot be sent
  await everything.weak(new WeakMap())
  // @ts-expect-error: the proxy has the wrong interface
  await everything.keep(everything, stock)
  // @ts-expect-error: names that start with _ are not exposed
  everything._private
  // @ts-expect-error: a proxy is not a promise
  everything.then
  // @ts-expect-error: attributes are set by assign()
  everything.size = 5
  // @ts-expect-error: an attribute must be awaited
  everything.size.toFixed()
  // @ts-expect-error: nested symbols cannot be sent either
  await everything.secret({ inside: [Symbol('x')] })
  // @ts-expect-error: promises must be awaited first
  await everything.promised(Promise.resolve(1))
  // @ts-expect-error: the sealed value has the wrong type
  await everything.sealed(seal({ value: '1' }))
  // @ts-expect-error: the argument must be sealed
  await everything.sealed({ value: 1, children: [] })
  // @ts-expect-error: a sealed value is opaque until it is opened
  ;(await everything.sealed(seal({ value: 1, children: [] }))).has('x')
  // @ts-expect-error: the result cannot be sent
  await everything.untold()
  // @ts-expect-error: the callback has the wrong parameter type
  await everything.callback((quote: string) => quote.trim())
  // @ts-expect-error: remote methods return promises in a callback too
  await everything.visit(async (order) => order.total().trim())
  // @ts-expect-error: a nested WeakMap does not arrive
  ;(await everything.inside()).weak.get({})
  // @ts-expect-error: a nested promise does not arrive
  ;(await everything.inside()).late.then()
  // @ts-expect-error: a deeply nested value has the wrong type
  await everything.nested({ a: [1, { b: new Map([[1, new Date()]]) }] })
  // @ts-expect-error: no overload matches
  await everything.get(true)
  // @ts-expect-error: this overload returns an object
  ;(await everything.open('a')).trim()
  // @ts-expect-error: no overload matches the one-way call
  oneway(everything).get(true)
  // @ts-expect-error: the result must be awaited first
  everything.plain(1).x.toFixed()
  // @ts-expect-error: a remote method returns a promise
  const total: string = everything.order().total()
  // @ts-expect-error: a one-way call has no result
  oneway(everything).plain(1).x
  // @ts-expect-error: the attribute has a different type
  await assign(everything, 'size', 'large')
  // @ts-expect-error: a method is not an attribute
  await assign(everything, 'plain', 5)
  // @ts-expect-error: the batch callback must return an array
  await batch(stock, (each) => each.price('A'))
  // @ts-expect-error: a batch can call only methods
  await batch(everything, (each) => [each.size()])
  void total
  // @ts-expect-error: the option is misspelt
  call(stock, { timeOut: 10 })
}
