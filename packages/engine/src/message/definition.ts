/** Where an engine finds a function. */
export type Definition =
  /** An expression in JavaScript that gives the function. */
  | { kind: 'source'; code: string }
  /** An expression in Python that gives it, or statements of which the last one defines it. */
  | { kind: 'python'; code: string }
  /** A function of a module: its name or URL, and where in it the function is. */
  | { kind: 'module'; module: string; path: readonly string[] }

/**
 * How a function is called, if not with the arguments of its task alone:
 *
 * - `map`: with these, followed by `args`
 * - `starmap`: with the elements of its only argument, followed by `args`
 * - `setup`: with `args`. The result is discarded
 * - `stream`: without the first argument, which is the key under which the engine keeps the resulting generator
 */
export type Use = 'map' | 'starmap' | 'setup' | 'stream'

/** The body of DEFINE. */
export type DefineBody = Definition & {
  use?: Use
  /** For the metrics of a host. */
  name?: string
  args?: unknown[]
  /** Whether the engine sends LOADED when it has loaded the function. */
  announce?: boolean
}
