/** What each contestant can do; what is absent it has not. */
export interface Client {
  /** One call with two numbers, which answers their sum. */
  add(a: number, b: number): Promise<number>
  /** So many calls as the contestant makes many at once; all are answered when it resolves. */
  batch?(count: number): Promise<unknown>
  /** So many calls without answers; all have arrived when it resolves. */
  oneway?(count: number): Promise<unknown>
  /** Reads so many items one by one; answers how many came. */
  stream?(count: number): Promise<number>
  /** Sends bytes; the answer is how many have come. */
  size(bytes: Uint8Array): Promise<number>
  /** {@link add} by one of many proxies. */
  adders?(count: number): ((a: number, b: number) => Promise<number>)[]
  /** One call that computes for {@link WORK_TIME}; resolves to the service's resident memory in bytes, or rejects after `timeout`. */
  work?(timeout: number): Promise<number>
  close(): unknown
}

/** A program under test: both of its ends. */
export interface Contestant {
  /** Serves at an address, or what `*` in it becomes; answers the real one. */
  serve(address: string): Promise<string>
  connect(address: string): Promise<Client>
}

/** Milliseconds that a call of `work` computes. */
export const WORK_TIME = 2

/** So many proxies there are. */
export const PROXIES = 1000

/** A package that only this benchmark installs, so the compiler need not know it. */
export async function load<Shape>(name: string): Promise<Shape> {
  return (await import(name)) as Shape
}
