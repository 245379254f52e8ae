import { BoundedMap } from '../../../shared/src/bounded-map.ts'
import type { Definition, Use } from '../message/definition.ts'
import { encode, NamedArguments } from '../message/encode.ts'
import { copyFrames } from '../message/snapshot.ts'

/** Any function, whatever its arguments. */
export type AnyFunction = (...args: never[]) => unknown

/** A function that has been registered for sending to engines. */
export interface RegisteredFunction {
  /** The id by which tasks refer to the function. */
  readonly id: number
  /** The function's name, for error messages. */
  readonly name: string
  readonly definition: Definition
  /**
   * The language that the function requires; absent if the language is unknown, so that any engine may try
   * it.
   */
  readonly language?: 'node' | 'python' | undefined
  /** The moving average of the call duration in milliseconds; null before the first call. */
  averageMs: number | null
  /** How engines call the function, if not simply with the task's arguments. */
  readonly binding?: Binding
}

/**
 * How engines call a function (see `Use`), and the extra arguments for each call. Each engine receives these
 * arguments only once.
 */
export interface Binding {
  readonly use: Use
  /** The arguments as JSON. */
  readonly args: string
  readonly frames: readonly Uint8Array[]
  /** See `DefineBody`. */
  readonly copyArgs?: true | undefined
}

/**
 * The maximum number of functions that are cached by their source. The cache lets a function that is
 * recreated in each loop iteration keep its id.
 */
const MAX_CACHED_FUNCTIONS = 10_000

const cacheByTask = new WeakMap<object, RegisteredFunction>()
const cacheBySource = new BoundedMap<string, RegisteredFunction>(MAX_CACHED_FUNCTIONS)
let lastId = 0

export function findRegistered(task: object): RegisteredFunction | undefined {
  return cacheByTask.get(task)
}

/** The details for registering a function. */
export interface Registration {
  name: string
  language?: 'node' | 'python' | undefined
  /** The cache key: functions with the same source share one registration. */
  source: string
  /** Called only if the function is not cached. */
  define(): Definition
}

/** Registers a task's function, so that `findRegistered` finds it. */
export function register(task: object, registration: Registration): RegisteredFunction {
  const entry = registerSource(registration)
  cacheByTask.set(task, entry)
  return entry
}

/** Assigns a function an id, unless its source has one. */
export function registerSource({ name, language, source, define }: Registration): RegisteredFunction {
  return cacheBySource.getOrInsertComputed(`${language} ${name} ${source}`, () => ({
    id: ++lastId,
    name,
    language,
    definition: define(),
    averageMs: null,
  }))
}

/**
 * Returns a copy of a registered function, with a new id and a binding for `use` and `args`.
 *
 * @throws SerializationError if an argument cannot be sent
 */
export function bindFunction(
  known: RegisteredFunction,
  use: Use,
  args: readonly unknown[] = [],
): RegisteredFunction {
  return bindEncoded(known, use, encodeArgs(args))
}

/** Arguments in their encoded form. */
export type EncodedArgs = Pick<Binding, 'args' | 'frames'>

/**
 * Encodes a task's arguments as JSON and binary frames.
 *
 * @throws SerializationError if an argument cannot be sent
 */
function encodeArgs(args: readonly unknown[]): EncodedArgs {
  checkNamedLast(args)
  const frames: Uint8Array[] = []
  const encoded = args.map((arg, index) => encode(arg, frames, `args[${index}]`))
  // Copy the arrays, because the program may modify them before an engine receives them
  return { args: JSON.stringify(encoded), frames: copyFrames(frames) }
}

/** Like {@link bindFunction}, for arguments that are encoded already. */
export function bindEncoded(
  known: RegisteredFunction,
  use: Use,
  encoded: Omit<Binding, 'use'>,
): RegisteredFunction {
  return { ...known, id: ++lastId, averageMs: null, binding: { use, ...encoded } }
}

/** Throws a TypeError if `kwargs()` appears anywhere but as the last argument. */
export function checkNamedLast(args: readonly unknown[]): void {
  for (let index = 0; index < args.length - 1; index++)
    if (args[index] instanceof NamedArguments) throw new TypeError('kwargs() must be the last argument')
}
