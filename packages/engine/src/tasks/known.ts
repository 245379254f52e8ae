import type { Definition, Use } from '../message/definition.ts'
import { encode, NamedArguments } from '../message/encode.ts'
import { hasFeature } from '../message/features.ts'
import { SINCE } from '../message/message.ts'
import { copied } from '../message/snapshot.ts'

/** Any function, whatever its arguments. */
export type AnyFunction = (...args: never[]) => unknown

/** A function that engines can be told of. */
export interface KnownFunction {
  /** By which tasks refer to it. */
  readonly id: number
  /** How errors name it. */
  readonly name: string
  readonly definition: Definition
  /** The engines that can run it; absent if all can. */
  readonly language?: 'node' | 'python' | undefined
  /** Milliseconds that a call has usually taken; null before the first one. */
  usual: number | null
  /** How it is called, if not with the arguments of its task alone. */
  readonly binding?: Binding
}

/** A use of a function, with arguments that each engine gets once. */
export interface Binding {
  readonly use: Use
  /** How errors name the feature. */
  readonly feature: string
  /** The first version of the protocol that has it. */
  readonly protocol: number
  /** The arguments in JSON. */
  readonly args: string
  readonly frames: readonly Uint8Array[]
}

/** Functions that are remembered, so that one made anew in each pass of a loop is the same one for engines. */
const MOST = 10_000

const byTask = new WeakMap<object, KnownFunction>()
const bySource = new Map<string, KnownFunction>()
let last = 0

export function registered(task: object): KnownFunction | undefined {
  return byTask.get(task)
}

/** What a function is registered with. */
export interface Registration {
  name: string
  language?: 'node' | 'python' | undefined
  /** Functions of the same source are the same one. */
  source: string
  /** Called unless such a function is known. */
  define(): Definition
}

/** Makes a function known under a number. */
export function register(task: object, { name, language, source, define }: Registration): KnownFunction {
  const key = `${language} ${name} ${source}`
  const entry = bySource.get(key) ?? { id: ++last, name, language, definition: define(), usual: null }
  byTask.set(task, entry)
  bySource.set(key, entry)
  const [oldest = ''] = bySource.keys()
  if (bySource.size > MOST) bySource.delete(oldest)
  return entry
}

const FEATURES: Readonly<Record<Use, string>> = {
  map: 'the option args',
  starmap: 'starmap',
  setup: 'setup',
  stream: 'stream',
}

/**
 * The same function under a new number, for one use.
 *
 * @throws SerializationError if an argument cannot be sent
 */
export function bound(known: KnownFunction, use: Use, args: readonly unknown[] = []): KnownFunction {
  return boundTo(known, use, encodeArgs(args))
}

/** Arguments as they are sent. */
export type EncodedArgs = Pick<Binding, 'args' | 'frames'>

/** @throws SerializationError if an argument cannot be sent */
export function encodeArgs(args: readonly unknown[]): EncodedArgs {
  checkNamedLast(args)
  const frames: Uint8Array[] = []
  const encoded = args.map((arg, index) => encode(arg, frames, `args[${index}]`))
  // Lists and arrays may change before an engine gets them
  return { args: JSON.stringify(encoded), frames: copied(frames) }
}

/** Like {@link bound}, for arguments that are encoded already. */
export function boundTo(known: KnownFunction, use: Use, { args, frames }: EncodedArgs): KnownFunction {
  const needs = hasFeature(args, 'tuple()')
    ? { feature: 'tuple()', protocol: SINCE.tuples }
    : { feature: FEATURES[use], protocol: SINCE.uses }
  return { ...known, id: ++last, usual: null, binding: { use, args, frames, ...needs } }
}

/** @throws TypeError if named arguments are followed by others */
export function checkNamedLast(args: readonly unknown[]): void {
  for (let index = 0; index < args.length - 1; index++)
    if (args[index] instanceof NamedArguments) throw new TypeError('kwargs() must be the last argument')
}
