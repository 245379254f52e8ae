import type { AnyFunction } from '../tasks/known.ts'

/** The awaited result of a task. */
export type Result<F extends AnyFunction> = Awaited<ReturnType<F>>

/** The items of the generator that a task returns. */
export type Yielded<F extends AnyFunction> =
  Result<F> extends AsyncIterable<infer Item> | Iterable<infer Item> ? Awaited<Item> : unknown

/**
 * An object with the values of variables. The caller may specify its type, even as an interface, which `unknown` would not
 * allow.
 */
// biome-ignore lint/suspicious/noExplicitAny: as above
export type Variables = Record<string, any>

/** The latency and CPU speed of an engine. */
export interface Speed {
  /** The round trip in milliseconds. */
  network: number
  /** Milliseconds of CPU time for a fixed piece of work. */
  processor: number
}

/** The methods of one engine, or of each of several. */
export interface Calls {
  /** Creates or updates variables in the engine. */
  set(values: Readonly<Record<string, unknown>>): Promise<void>
  /** The value of a variable. */
  get<T = unknown>(name: string): Promise<T>
  /** An object with the values of several variables. */
  get<T extends Variables = Record<string, unknown>>(names: readonly NoInfer<keyof T & string>[]): Promise<T>
  /** The names of the engine's variables, sorted. */
  names(): Promise<string[]>
  /** Removes the engine's variables. */
  clear(): Promise<void>
  /**
   * The value of an expression in the engine's language. `values` become variables first, and stay.
   *
   * @example
   * ```ts
   * await engine.evaluate<number>('a + b', { a: 5, b: 3 })
   * ```
   */
  evaluate<T = unknown>(code: string, values?: Readonly<Record<string, unknown>>): Promise<T>
  /** Runs statements in the engine's language. `values` become variables first, and stay. */
  execute(code: string, values?: Readonly<Record<string, unknown>>): Promise<void>
  /** Runs statements, and returns the values of some variables. Afterwards all variables are as before. */
  volatile<T extends Variables = Record<string, unknown>>(
    code: string,
    names: readonly NoInfer<keyof T & string>[],
    values?: Readonly<Record<string, unknown>>,
  ): Promise<T>
  /** Makes a module a variable, by its own name if no other is given. */
  import(module: string, name?: string): Promise<void>
  /**
   * Sends source files, which can then be imported: `./fft.js` in JavaScript, `fft` in Python. They are removed when the
   * engine ends.
   */
  install(...files: (string | URL)[]): Promise<void>
  /** Runs a function there. */
  run<F extends AnyFunction>(task: F, ...args: Parameters<F>): Promise<Result<F>>
  /** The round trip to the engine in milliseconds, including the wait for its queued tasks. */
  ping(): Promise<number>
  /** Measures the engine's latency and CPU speed. */
  benchmark(): Promise<Speed>
  /**
   * Interrupts the running task, and keeps the variables. If the task cannot be interrupted, the engine is killed after a
   * second.
   */
  interrupt(): Promise<void>
  /** Replaces the engine by a new one without variables. What runs there is lost. */
  restart(): Promise<void>
}
