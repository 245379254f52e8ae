import * as czmq from '../../../src/index.ts'

/** Discovers the package's API by reflection, so that a new function is fuzzed as soon as it exists. */

/** Something that a program can call, read or set. */
export interface Operation {
  /** For example `zstr.send`, `new Push`, `Push#send`, `get Socket#linger`. */
  readonly name: string
  /** The namespace or class. */
  readonly group: string
  readonly way: 'function' | 'construct' | 'static' | 'method' | 'get' | 'set'
  /** The names of its parameters, as far as its source text shows them. */
  readonly parameters: readonly string[]
  /** The underlying function, which is the same for methods that classes share. */
  readonly call: unknown
  /** Runs the operation. `self` is the receiver of a method. */
  readonly run: (self: unknown, args: readonly unknown[]) => unknown
}

/** A class as a value. */
export type Constructor = new (...args: never[]) => object

/**
 * Exports that are not fuzzed. `C` and its pointers are raw by contract, so a crash is the caller's
 * responsibility. The API of version 5 only calls the sockets, and reports failures as `error` events, which
 * throw without a listener.
 */
const SKIPPED_EXPORTS = ['C', 'cast', 'readBytes', 'readPointer', 'readString', 'v5']

/** Returns all operations, in a fixed order. */
export function operations(): Operation[] {
  return Object.entries(czmq).flatMap(([name, value]) =>
    SKIPPED_EXPORTS.includes(name) ? [] : operationsOf(name, value),
  )
}

/** Returns the exported classes by name. Nested ones have names such as `types.Message`. */
export function classes(): Map<string, Constructor> {
  const found = new Map<string, Constructor>()
  for (const [name, value] of Object.entries(czmq)) {
    if (isClass(value)) found.set(name, value)
    else if (isNamespace(value) && !SKIPPED_EXPORTS.includes(name)) {
      for (const [inner, each] of Object.entries(value))
        if (isClass(each)) found.set(`${name}.${inner}`, each)
    }
  }
  return found
}

/** The namespaces that make handles, by name. */
export function namespaces(): Map<string, Record<string, unknown>> {
  const found = Object.entries(czmq).filter(
    ([name, value]) =>
      !SKIPPED_EXPORTS.includes(name) && isNamespace(value) && isFunction(Reflect.get(value, 'new')),
  )
  return new Map(found) as Map<string, Record<string, unknown>>
}

function operationsOf(name: string, value: unknown): Operation[] {
  if (isClass(value)) return listClassOperations(name, value)
  if (isFunction(value)) return [describeFunction(name, name, value)]
  if (!isNamespace(value)) return []
  if (isInstance(value)) return []
  return Object.entries(value).flatMap(([inner, each]) => {
    if (isClass(each)) return listClassOperations(`${name}.${inner}`, each)
    return isFunction(each) ? [describeFunction(`${name}.${inner}`, name, each)] : []
  })
}

function describeFunction(name: string, group: string, call: Callable): Operation {
  const run = (_: unknown, args: readonly unknown[]) => Reflect.apply(call, undefined, args)
  return { name, group, way: 'function', parameters: parametersOf(call), call, run }
}

function listClassOperations(name: string, value: Constructor): Operation[] {
  const construct: Operation = {
    name: `new ${name}`,
    group: name,
    way: 'construct',
    parameters: parametersOf(value),
    call: value,
    run: (_, args) => Reflect.construct(value, args),
  }
  const statics = ownFunctions(value).map(([key, call]): Operation => {
    const run = (_: unknown, args: readonly unknown[]) => Reflect.apply(call, value, args)
    return { name: `${name}.${key}`, group: name, way: 'static', parameters: parametersOf(call), call, run }
  })
  return [
    construct,
    ...statics,
    ...prototypesOf(value).flatMap((each) => listPrototypeOperations(name, each)),
  ]
}

/** Returns the class's prototype, and the inherited ones that no other exported class has. */
function prototypesOf(value: Constructor): object[] {
  const found: object[] = []
  const known = new Set<unknown>(Object.values(czmq))
  let prototype: object | null = value.prototype
  while (prototype !== null && prototype !== Object.prototype && prototype !== Error.prototype) {
    if (prototype !== value.prototype && known.has(prototype.constructor)) break
    found.push(prototype)
    prototype = Object.getPrototypeOf(prototype)
  }
  return found
}

function listPrototypeOperations(group: string, prototype: object): Operation[] {
  const found: Operation[] = []
  for (const key of Reflect.ownKeys(prototype)) {
    const { get, set, value } = Object.getOwnPropertyDescriptor(prototype, key) ?? {}
    const name = `${group}#${String(key)}`
    if (key === 'constructor') continue
    if (get) {
      const run = (self: unknown) => Reflect.apply(get, self, [])
      found.push({ name: `get ${name}`, group, way: 'get', parameters: [], call: get, run })
    }
    if (set) {
      const run = (self: unknown, args: readonly unknown[]) => Reflect.apply(set, self, args)
      found.push({ name: `set ${name}`, group, way: 'set', parameters: [String(key)], call: set, run })
    }
    if (isFunction(value)) {
      const run = (self: unknown, args: readonly unknown[]) => Reflect.apply(value, self, args)
      found.push({ name, group, way: 'method', parameters: parametersOf(value), call: value, run })
    }
  }
  return found
}

type Callable = (...args: unknown[]) => unknown

function ownFunctions(value: object): [string, Callable][] {
  return Object.getOwnPropertyNames(value).flatMap((key) => {
    const each: unknown = Object.getOwnPropertyDescriptor(value, key)?.value
    return isFunction(each) && key !== 'prototype' ? [[key, each] satisfies [string, Callable]] : []
  })
}

/**
 * Returns parameter names such as `...strings` or `address`, without defaults and without the digits that a
 * bundler adds.
 */
function parametersOf(call: Callable | Constructor): string[] {
  const source = Function.prototype.toString.call(call)
  const list = source.startsWith('class')
    ? /constructor\s*\(([^)]*)\)/.exec(source)
    : /^(?:async\s*)?\*?\s*(?:function\*?)?[^(]*\(([^)]*)\)/.exec(source)
  const names = (list?.[1] ?? '').split(',').map((each) =>
    each
      .replace(/=.*$/s, '')
      .replace(/\d+\s*$/, '')
      .trim(),
  )
  // `extra` has the arguments that only the C function takes
  const plain = names.filter((each) => /^(?:\.\.\.)?\w+$/.test(each) && each !== '...extra')
  return plain.length > 0 || call.length === 0 ? plain : Array.from({ length: call.length }, () => 'unknown')
}

function isFunction(value: unknown): value is Callable {
  return typeof value === 'function'
}

/** Recognises a class by its upper-case name. */
function isClass(value: unknown): value is Constructor {
  if (!isFunction(value)) return false
  return /^\s*class\b/.test(Function.prototype.toString.call(value)) || /^[A-Z]/.test(value.name)
}

function isNamespace(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}

/**
 * Returns whether a value is an instance of an exported class, whose methods are found through that class.
 */
function isInstance(value: object): boolean {
  return [...classes().values()].some((each) => value instanceof each)
}
