// An engine's variables are the globals that the user has created, and code runs through an indirect `eval`.
// The alternatives are worse:
//
// - A `vm` context makes loops over variables 30 to 80 times slower, has its own `Array`, and lacks `fetch`.
// - `with` and a Proxy are 47 times slower.
// - `runInThisContext` cannot declare the same `const` twice.

import { evaluate, execute } from './code.ts'
import { asVariable, importModule, reworded, variableFor } from './modules.ts'

type Values = Readonly<Record<string, unknown>>
type Holder = Record<string, unknown>

const holder = globalThis as unknown as Holder
let builtIn = new Set(Reflect.ownKeys(globalThis))
/** Built-in globals that `set` has replaced. */
const replaced = new Map<string, PropertyDescriptor>()

/** Marks all current globals as built-in, so that they do not count as the user's variables. */
export function reserveGlobals(): void {
  builtIn = new Set(Reflect.ownKeys(globalThis))
}

export function set(values: Values): void {
  for (const [name, value] of Object.entries(values)) {
    const own = Object.getOwnPropertyDescriptor(globalThis, name)
    if (own?.configurable === false)
      throw new TypeError(`${name} cannot be a variable: it belongs to JavaScript`)
    if (own && builtIn.has(name) && !replaced.has(name)) replaced.set(name, own)
    define(name, { value, writable: true, enumerable: true, configurable: true })
  }
}

export function get(names: string | readonly string[]): unknown {
  if (typeof names === 'string') return variable(names)
  return Object.fromEntries(names.map((name) => [name, variable(name)]))
}

function variable(name: string): unknown {
  if (!(name in globalThis)) throw new ReferenceError(`${name} is not defined in the engine`)
  return holder[name]
}

/** Returns the sorted names of the user's variables. */
export function names(): string[] {
  const own = Object.keys(globalThis).filter((name) => !builtIn.has(name))
  return [...own, ...replaced.keys()].sort()
}

export function clear(): void {
  for (const name of names()) {
    const before = replaced.get(name)
    if (before) define(name, before)
    else delete holder[name]
  }
  replaced.clear()
}

/**
 * Runs code with temporary variables, and then restores all variables.
 *
 * @returns the final values of the `wanted` variables
 */
export async function volatile(
  code: string,
  wanted: readonly string[],
  values: Values | null,
): Promise<unknown> {
  const before = new Map(names().map((name) => [name, Object.getOwnPropertyDescriptor(globalThis, name)]))
  try {
    set(values ?? {})
    await execute(code)
    return get(wanted)
  } finally {
    restore(before)
  }
}

function restore(before: ReadonlyMap<string, PropertyDescriptor | undefined>): void {
  for (const name of names()) if (!before.has(name)) forget(name)
  for (const [name, descriptor] of before) if (descriptor) define(name, descriptor)
}

function forget(name: string): void {
  const own = replaced.get(name)
  replaced.delete(name)
  if (own) define(name, own)
  else delete holder[name]
}

function define(name: string, descriptor: PropertyDescriptor): void {
  Object.defineProperty(globalThis, name, { ...descriptor, configurable: true })
}

export function evaluateWith(code: string, values: Values | null): unknown {
  if (values !== null) set(values)
  return evaluate(code)
}

export function executeWith(code: string, values: Values | null): unknown {
  if (values !== null) set(values)
  try {
    return execute(code)
  } catch (error) {
    const isImport = error instanceof SyntaxError && /^Cannot use import statement/.test(error.message)
    throw isImport ? reworded(error, `${error.message}. Write path = await import('node:path')`) : error
  }
}

/** Imports a module into a variable. */
export async function importAs(module: string, name: string | null): Promise<void> {
  set({ [name ?? variableFor(module)]: asVariable(await importModule(module)) })
}

/** Returns the value at a path, such as `['math', 'pi']`. */
export function look(path: readonly string[]): unknown {
  return reach(path).value
}

/** Calls the function at a path. */
export function apply(path: readonly string[], args: readonly unknown[]): unknown {
  const { value, owner } = reach(path)
  if (typeof value !== 'function') throw new TypeError(`${path.join('.')} is not a function in the engine`)
  return Reflect.apply(value, owner, args)
}

function reach([first = '', ...rest]: readonly string[]): { value: unknown; owner: unknown } {
  let owner: unknown
  let value = variable(first)
  let place = first
  for (const name of rest) {
    if (value === undefined || value === null)
      throw new TypeError(`${place} is ${value} in the engine, so it has no ${name}`)
    owner = value
    value = (value as Holder)[name]
    place += `.${name}`
  }
  return { value, owner }
}
