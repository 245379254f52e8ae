/** The operations of a contestant's client. A contestant omits those that it does not support. */
export interface Client {
  /** Makes one call, which returns the sum of two numbers. */
  add(a: number, b: number): Promise<number>
  /** Like {@link add}, for a method whose arguments have schemas. */
  addChecked?(a: number, b: number): Promise<number>
  /** Like {@link add}, on a new instance that the server disposes of after the call. */
  addOnNewInstance?(a: number, b: number): Promise<number>
  /** Makes one call, in which the server calls the client back `count` times. Resolves to the number received. */
  callbacks?(count: number): Promise<number>
  /** Calls `add(index, 1)` `count` times as a batch, and resolves to the results. */
  batch?(count: number): Promise<number[]>
  /** Makes `count` one-way calls, and resolves to their number when the server has received them all. */
  oneway?(count: number): Promise<number>
  /** Reads a stream of `count` items one by one, and resolves to the number received. */
  stream?(count: number): Promise<number>
  /** Sends bytes, and resolves to the number that the server received. */
  size(bytes: Uint8Array): Promise<number>
  /** Creates `count` proxies, and returns the {@link add} function of each. */
  adders?(count: number): ((a: number, b: number) => Promise<number>)[]
  /**
   * Makes a call that computes for {@link WORK_TIME_MS}. Resolves to the service's resident memory in bytes,
   * or rejects after `timeout`.
   */
  work?(timeout: number): Promise<number>
  close(): unknown
}

/** The server and client of an RPC library under test. */
export interface Contestant {
  /** Starts the server. Resolves to its actual address, with any `*` replaced. */
  serve(address: string): Promise<string>
  connect(address: string): Promise<Client>
}

/** The CPU time that a call of `work` takes. */
export const WORK_TIME_MS = 2

/** The number of proxies in the row that calls many proxies. */
export const PROXY_COUNT = 1000

/** Imports a package that only this benchmark installs, without the compiler resolving it. */
export async function load<Shape>(name: string): Promise<Shape> {
  return (await import(name)) as Shape
}
