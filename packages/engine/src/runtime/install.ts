// The call `install`. Besides modules, the engine's variables may hold code that it replaces. A module, function or
// class is looked up again in the new code. An instance cannot be made again, so using its variable fails.

import { basename } from 'node:path'
import { findChanged, findLoaded, findOutdated, importFile, replaceFiles } from './loader.ts'
import { describeVariable, listNames, set } from './namespace.ts'
import { keepPrepared } from './repeated-setup.ts'

/** A module, or one of its functions or classes. */
interface Export {
  readonly file: string
  /** The properties that lead to it from the module's namespace. */
  readonly path: readonly string[]
  readonly value: object
}

/** The exports that could not be loaded again, by the getters of their variables. A later installation may fix them. */
const failedExports = new WeakMap<object, Export>()
let lastInstallation: Promise<unknown> = Promise.resolve()

/**
 * Installs source files. With `concurrency`, it waits for earlier installations.
 *
 * @param folder the folder for installed files
 * @param files the name and content of each file
 */
export function install(folder: string, files: readonly (readonly [string, string])[]): Promise<void> {
  const installation = lastInstallation.then(() =>
    keepPrepared(() => installChanged(folder, findChanged(files))),
  )
  lastInstallation = installation.catch(() => {})
  return installation
}

/** Returns the files that it has unloaded. */
async function installChanged(folder: string, changed: ReadonlyMap<string, string>): Promise<Set<string>> {
  if (changed.size === 0) return new Set()
  const mayHoldCode = listNames().some((name) => isObject(describeVariable(name)?.value))
  const outdated = mayHoldCode ? (await Promise.all([...findOutdated(changed)].map(listExports))).flat() : []
  const unloaded = replaceFiles(folder, changed)
  for (const name of listNames()) await updateVariable(name, outdated)
  return unloaded
}

async function updateVariable(name: string, outdated: readonly Export[]): Promise<void> {
  const { value, get } = describeVariable(name) ?? {}
  const held = get ? failedExports.get(get) : outdated.find((each) => each.value === value)
  const origin = held ?? outdated.find((each) => isDerivedFrom(value, each.value))
  if (origin === undefined) return

  const [outcome] = await Promise.allSettled([loadAgain(origin)])
  // With `concurrency`, a task may have assigned it meanwhile
  const current = describeVariable(name)
  if (current?.value !== value || current?.get !== get) return

  const file = basename(origin.file)
  if (held === undefined) {
    // The module may only export a class from elsewhere
    if (outcome.status === 'fulfilled' && outcome.value === origin.value) return
    disable(name, `was made by the code of ${file} that install() has replaced. Create it again`)
  } else if (outcome.status === 'fulfilled') set({ [name]: outcome.value })
  else
    failedExports.set(
      disable(name, `could not be loaded from ${file} after install(): ${outcome.reason}`),
      held,
    )
}

async function loadAgain({ file, path }: Export): Promise<unknown> {
  let value: unknown = await importFile(file)
  for (const name of path) {
    value = (value as Record<string, unknown>)[name]
    if (value === undefined) throw new Error(`It no longer exports ${name}`)
  }
  return value
}

/** Makes a variable throw until it is assigned, and returns its getter. */
function disable(name: string, problem: string): () => never {
  const get = () => {
    throw new Error(`The variable ${name} ${problem}`)
  }
  Object.defineProperty(globalThis, name, { get, set: (value) => set({ [name]: value }), configurable: true })
  return get
}

async function listExports(file: string): Promise<Export[]> {
  try {
    const namespace = await findLoaded(file)
    if (namespace === undefined) return []
    const main = Reflect.get(namespace, 'default')
    const listFunctions = (owner: object, path: string[]) =>
      Object.entries(owner)
        .filter(([, value]) => typeof value === 'function')
        .map(([name, value]) => ({ file, path: [...path, name], value }))

    const named = [{ file, path: [], value: namespace }, ...listFunctions(namespace, [])]
    if (!isObject(main)) return named
    return [{ file, path: ['default'], value: main }, ...named, ...listFunctions(main, ['default'])]
  } catch {
    // Its exports cannot be read, as after a failure in a cycle of imports
    return []
  }
}

/** Returns whether a value is an instance or a subclass of a class. */
function isDerivedFrom(value: unknown, base: object): boolean {
  if (typeof base !== 'function' || !isObject(value)) return false
  const isAncestor = (ancestor: unknown) =>
    isObject(ancestor) && Object.prototype.isPrototypeOf.call(ancestor, value)
  return isAncestor(base) || isAncestor(base.prototype)
}

function isObject(value: unknown): value is object {
  return Object(value) === value
}
