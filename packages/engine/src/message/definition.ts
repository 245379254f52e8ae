/** Specifies how an engine obtains a function. */
export type Definition =
  /** A JavaScript expression that evaluates to the function. */
  | { kind: 'source'; code: string }
  /** A Python expression that evaluates to the function, or statements that define it last. */
  | { kind: 'python'; code: string }
  /** A function in a module: the module's name or URL, and the property path to the function. */
  | { kind: 'module'; module: string; path: readonly string[] }

/**
 * How the engine calls a function, if not simply with the task's arguments:
 *
 * - `map`: with the task's arguments, followed by `args`
 * - `starmap`: with the elements of the task's only argument, followed by `args`
 * - `setup`: with `args`. The result is discarded
 * - `stream`: without the first argument, which is the key under which the engine stores the generator
 */
export type Use = 'map' | 'starmap' | 'setup' | 'stream'

/** One of a map's `args` is copied for each call if it contains at most this many values. */
export const MAX_COPIED_VALUES = 500

/** The body of DEFINE. */
export type DefineBody = Definition & {
  use?: Use
  /** The function's name, for the host's metrics. */
  name: string
  args?: unknown[]
  /** Whether each call gets a copy of `args`, however large they are. */
  copyArgs?: true
  /** For `setup`: whether the engine sends ASSIGNED for the variables that it creates. */
  watch?: true
}
