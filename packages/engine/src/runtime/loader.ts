// Decides from which URL each of the program's files is loaded. An installed file takes the place of the file of
// that name in the working directory, and is known by that path, its home.
//
// Node.js never unloads an ES module, so a module that must be loaded again gets a new URL: an installed file
// through a link to its folder, and any other file through a query.

import { readFileSync } from 'node:fs'
import module, { type ResolveFnOutput, type ResolveHookContext } from 'node:module'
import { basename, dirname, isAbsolute, join, resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { isModuleNamespaceObject } from 'node:util/types'
import { CODE_FILE, importFromWorkingFolder } from './code.ts'
import { ImportGraph } from './import-graph.ts'
import { InstalledFiles } from './installed.ts'

type NextResolve = (specifier: string, context?: Partial<ResolveHookContext>) => ResolveFnOutput

const WORKING_FOLDER = dirname(resolve(CODE_FILE))
/** Bun has no hooks. */
const HAS_HOOKS = module.registerHooks !== undefined
/** How long to wait for an outdated module whose top-level `await` has not finished. */
const LOADING_WAIT_MS = 1000
const RELATIVE_SPECIFIER = /^\.\.?\//
const requireCache = module.createRequire(CODE_FILE).cache

const graph = new ImportGraph(WORKING_FOLDER)
let installed: InstalledFiles | undefined
/** The path from which each installed file is loaded, by its home. */
const locations = new Map<string, string>()
/** The installed files that may yet be loaded from their home, because no import has resolved them. */
const unresolvedFiles = new Set<string>()
/** The revision at which each file was last unloaded. */
const revisions = new Map<string, number>()
/** The digests of the modules that were loaded from the working directory, as they were then. */
const digests = new Map<string, string>()
/** The files that `import` has resolved since they were last unloaded. */
const importedFiles = new Set<string>()
/** The files that are known to be ES modules. */
const esModules = new Set<string>()
let collectedImports: Set<string> | undefined

/** Counts the installations that have changed a file. */
export let revision = 0

/** Starts to record imports. It must precede all code of the program. */
export function watchImports(): void {
  if (HAS_HOOKS) module.registerHooks({ resolve: resolveImport })
}

/** Runs a function, and adds the homes of the files that are imported meanwhile to a set. */
export async function collectImports(homes: Set<string>, run: () => unknown): Promise<void> {
  collectedImports = homes
  try {
    await run()
  } finally {
    collectedImports = undefined
  }
}

/** Returns the URL of the installed file that a specifier in the working directory refers to, if any. */
export function findInstalledFile(specifier: string): string | undefined {
  const location = specifier.startsWith('./') ? locations.get(join(WORKING_FOLDER, specifier)) : undefined
  return location === undefined ? undefined : pathToFileURL(location).href
}

/** Returns the files whose text is not installed yet. */
export function findChanged(files: readonly (readonly [string, string])[]): Map<string, string> {
  const texts = new Map(files.map(([path, text]) => [basename(path), text]))
  return new Map([...texts].filter(([name, text]) => installed?.texts.get(name) !== text))
}

/** Returns the homes of the modules that these files replace, and of their importers. */
export function findOutdated(changed: ReadonlyMap<string, string>): Set<string> {
  const replaced = [...changed]
    .map(([name, text]) => ({ home: join(WORKING_FOLDER, name), text }))
    .filter(({ home, text }) => !isLoadedWith(home, text))
    .map(({ home }) => home)
  // Without hooks, any installed file may be an importer
  if (!HAS_HOOKS && replaced.some((home) => locations.has(home)))
    return new Set([...replaced, ...locations.keys()])

  // `require` skips the hooks if another file in the same folder has made the same request
  for (const [path, loaded] of Object.entries(HAS_HOOKS ? requireCache : {})) {
    if (graph.isInPackage(path)) continue
    for (const { filename } of loaded?.children ?? []) if (filename) graph.add(toHome(path), toHome(filename))
  }
  return graph.addImporters(replaced)
}

/**
 * Installs files, and unloads what they outdate.
 *
 * @param parent the folder for installed files
 * @returns the homes of the unloaded files
 */
export function replaceFiles(parent: string, changed: ReadonlyMap<string, string>): Set<string> {
  const outdated = findOutdated(changed)
  installed ??= new InstalledFiles(parent, WORKING_FOLDER)
  const link = installed.write(changed)
  // Bun follows only some links, but it unloads ES modules through `require.cache`
  const folder = HAS_HOOKS ? link : installed.folder
  revision++

  // A module that was loaded with the same text stays where it is
  for (const home of changed.keys().map((name) => join(WORKING_FOLDER, name)))
    locations.getOrInsert(home, home)
  for (const home of outdated) {
    if (digests.has(home) || !locations.has(home)) revisions.set(home, revision)
    unload(home)
    if (!locations.has(home)) continue
    locations.set(home, join(folder, basename(home)))
    unresolvedFiles.add(home)
  }
  graph.forgetImportsOf(outdated)
  return outdated
}

/** Imports a file by its home. */
export function importFile(home: string): Promise<object> {
  return importFromWorkingFolder(pathToFileURL(locations.get(home) ?? home).href)
}

/** Returns the namespace of a file's module, if that is loaded. It runs no code. */
export async function findLoaded(home: string): Promise<object | undefined> {
  const imported = importedFiles.has(home) ? await importIfLoaded(home) : undefined
  const required = imported ?? findRequired(home)
  if (required === undefined) return undefined
  return isModuleNamespaceObject(required) ? (required as object) : { default: required }
}

/** A file may have been resolved without being loaded, as by `import.meta.resolve`. */
async function importIfLoaded(home: string): Promise<object | undefined> {
  const hooks = module.registerHooks({
    load(url, context, next) {
      if (!url.startsWith('file:') || toHome(fileURLToPath(url)) !== home) return next(url, context)
      throw new Error(`install() is replacing ${home}. Try again`)
    },
  })
  const timeout = Promise.withResolvers<undefined>()
  const timer = setTimeout(() => timeout.resolve(undefined), LOADING_WAIT_MS)
  try {
    return await Promise.race([importFile(home).catch(() => undefined), timeout.promise])
  } finally {
    clearTimeout(timer)
    hooks.deregister()
  }
}

function findRequired(home: string): unknown {
  return requireCache[locations.get(home) ?? home]?.exports
}

function isLoadedWith(home: string, text: string): boolean {
  return digests.has(home) && digests.get(home) === computeDigest(text)
}

function unload(home: string): void {
  if (isModuleNamespaceObject(findRequired(home))) esModules.add(home)
  delete requireCache[locations.get(home) ?? home]
  digests.delete(home)
  importedFiles.delete(home)
}

function toHome(path: string): string {
  return installed?.contains(path) ? join(WORKING_FOLDER, basename(path)) : path
}

function resolveImport(specifier: string, context: ResolveHookContext, next: NextResolve): ResolveFnOutput {
  if (module.isBuiltin(specifier) || !context.parentURL?.startsWith('file:')) return next(specifier, context)
  const importer = toHome(fileURLToPath(context.parentURL))
  const isRequire = context.conditions.includes('require')

  // Record it before it is resolved, because the importer of a missing file is outdated once that is installed
  const named = graph.isInPackage(importer) ? undefined : findNamedFile(specifier, importer, isRequire)
  if (named !== undefined) recordImport(importer, named)

  const resolved =
    named !== undefined && locations.has(named)
      ? { url: isRequire ? pathToFileURL(named).href : new URL(specifier, pathToFileURL(importer)).href }
      : resolveInBothFolders({ specifier, importer, named }, context, next)
  if (!resolved.url.startsWith('file:')) return resolved
  const home = toHome(fileURLToPath(resolved.url))
  if (graph.isInPackage(home)) return resolved

  recordImport(importer, home)
  if (!isRequire) importedFiles.add(home)
  if (resolved.format?.startsWith('module')) esModules.add(home)
  // An equal file in the working directory still has its data files beside it
  if (unresolvedFiles.delete(home) && !(isRequire && isCachedForRequire(home)) && installed?.isSameAs(home))
    locations.set(home, home)
  if (dirname(home) === WORKING_FOLDER && (locations.get(home) ?? home) === home) recordDigest(home)
  if (isRequire) checkCanRequire(home)
  return relocate(resolved, home)
}

function recordImport(importer: string, home: string): void {
  graph.add(importer, home)
  collectedImports?.add(home)
}

/** Returns the path that a specifier spells out. A package's name has none. */
function findNamedFile(specifier: string, importer: string, isRequire: boolean): string | undefined {
  const isPath = RELATIVE_SPECIFIER.test(specifier) || isAbsolute(specifier)
  if (isRequire) return isPath ? toHome(resolve(dirname(importer), specifier)) : undefined
  if (!isPath && !specifier.startsWith('file:')) return undefined
  const url = URL.parse(specifier, pathToFileURL(importer).href)
  return url?.protocol === 'file:' ? toHome(fileURLToPath(url)) : undefined
}

/** Lets installed files and those of the working directory find each other, also without an extension. */
function resolveInBothFolders(
  { specifier, importer, named }: { specifier: string; importer: string; named: string | undefined },
  context: ResolveHookContext,
  next: NextResolve,
): ResolveFnOutput {
  try {
    return next(specifier, context)
  } catch (error) {
    const toSpecifier = (path: string) =>
      context.conditions.includes('require') ? path : pathToFileURL(path).href
    try {
      if (locations.has(importer))
        return next(named ? toSpecifier(named) : specifier, {
          ...context,
          parentURL: pathToFileURL(importer).href,
        })
      if (installed && named && dirname(named) === WORKING_FOLDER)
        return next(toSpecifier(join(installed.folder, basename(named))), context)
    } catch {
      // The first error names what the code has asked for
    }
    throw error
  }
}

function relocate(resolved: ResolveFnOutput, home: string): ResolveFnOutput {
  const location = locations.get(home)
  if (location === undefined && !revisions.has(home)) return resolved

  const url = pathToFileURL(location ?? home)
  url.search = new URL(resolved.url).search
  const isAtHome = (location ?? home) === home
  if (isAtHome && revisions.has(home)) url.searchParams.set('revision', String(revisions.get(home)))
  // The format of an installed file depends on the package.json beside it
  return { ...(location === undefined && resolved), url: url.href, shortCircuit: true }
}

/** Returns whether `require` would find old code at a file's home. It ignores the query of an ES module. */
function isCachedForRequire(home: string): boolean {
  return revisions.has(home) && esModules.has(home)
}

function checkCanRequire(home: string): void {
  if (!isCachedForRequire(home) || (locations.get(home) ?? home) !== home) return
  throw new Error(
    `${home} has imported a file that install() has replaced, and require() cannot load an ES module again. Use import(), or call restart()`,
  )
}

function recordDigest(path: string): void {
  if (digests.has(path)) return
  try {
    digests.set(path, computeDigest(readFileSync(path)))
  } catch {
    // Node.js reports the problem when it loads the file
  }
}

function computeDigest(content: string | Buffer): string {
  // Loaded here, because it would delay the start of every engine
  return process.getBuiltinModule('node:crypto').hash('sha256', content)
}
