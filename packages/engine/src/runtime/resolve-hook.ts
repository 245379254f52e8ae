// Decides from which URL each of the program's files is loaded, and records who imports it.
//
// Node.js never unloads an ES module, so a module that must be loaded again gets a new URL: an installed file
// through a link to its folder, and any other file through a query.

import module, { type ResolveFnOutput, type ResolveHookContext } from 'node:module'
import { basename, dirname, isAbsolute, join, resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { files, HAS_HOOKS, type ProgramFile, WORKING_FOLDER } from './program-files.ts'

type NextResolve = (specifier: string, context?: Partial<ResolveHookContext>) => ResolveFnOutput

const RELATIVE_SPECIFIER = /^\.\.?\//

let collectedImports: Set<string> | undefined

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

function resolveImport(specifier: string, context: ResolveHookContext, next: NextResolve): ResolveFnOutput {
  if (module.isBuiltin(specifier) || !context.parentURL?.startsWith('file:')) return next(specifier, context)
  const importer = files.toHome(fileURLToPath(context.parentURL))
  const isRequire = context.conditions.includes('require')

  // Record it before it is resolved, because the importer of a missing file is outdated once that is installed
  const named = files.graph.isInPackage(importer) ? undefined : findNamedFile(specifier, importer, isRequire)
  if (named !== undefined) recordImport(importer, named)

  const resolved =
    named !== undefined && files.isInstalled(named)
      ? { url: isRequire ? pathToFileURL(named).href : new URL(specifier, pathToFileURL(importer)).href }
      : resolveInBothFolders({ specifier, importer, named }, context, next)
  if (!resolved.url.startsWith('file:')) return resolved
  const home = files.toHome(fileURLToPath(resolved.url))
  if (files.graph.isInPackage(home)) return resolved

  recordImport(importer, home)
  const file = files.get(home)
  if (!isRequire) file.isImported = true
  if (resolved.format?.startsWith('module')) file.isEsModule = true
  chooseLocation(file, { isRequire })
  return relocate(resolved, file)
}

/** Loads an installed file from its home if the file there is equal, because that one has its data files beside it. */
function chooseLocation(file: ProgramFile, { isRequire }: { isRequire: boolean }): void {
  const isHomeOutdated = isRequire && file.isCachedForRequire
  if (file.isUnresolved && !isHomeOutdated && files.installed?.isSameAs(file.home)) file.location = file.home
  file.isUnresolved = false
  if (!file.isAtHome) return

  if (dirname(file.home) === WORKING_FOLDER) file.recordDigest()
  if (isHomeOutdated)
    throw new Error(
      `${file.home} has imported a file that install() has replaced, and require() cannot load an ES module again. Use import(), or call restart()`,
    )
}

function recordImport(importer: string, home: string): void {
  files.graph.add(importer, home)
  collectedImports?.add(home)
}

/** Returns the path that a specifier spells out. A package's name has none. */
function findNamedFile(specifier: string, importer: string, isRequire: boolean): string | undefined {
  const isPath = RELATIVE_SPECIFIER.test(specifier) || isAbsolute(specifier)
  if (isRequire) return isPath ? files.toHome(resolve(dirname(importer), specifier)) : undefined
  if (!isPath && !specifier.startsWith('file:')) return undefined
  const url = URL.parse(specifier, pathToFileURL(importer).href)
  return url?.protocol === 'file:' ? files.toHome(fileURLToPath(url)) : undefined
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
      if (files.isInstalled(importer))
        return next(named ? toSpecifier(named) : specifier, {
          ...context,
          parentURL: pathToFileURL(importer).href,
        })
      if (files.installed && named && dirname(named) === WORKING_FOLDER)
        return next(toSpecifier(join(files.installed.folder, basename(named))), context)
    } catch {
      // The first error names what the code has asked for
    }
    throw error
  }
}

function relocate(resolved: ResolveFnOutput, file: ProgramFile): ResolveFnOutput {
  const { isInstalled, unloadedAt } = file
  if (!isInstalled && unloadedAt === undefined) return resolved

  const url = pathToFileURL(file.location)
  url.search = new URL(resolved.url).search
  if (file.isAtHome && unloadedAt !== undefined) url.searchParams.set('revision', String(unloadedAt))
  // The format of an installed file depends on the package.json beside it
  return { ...(!isInstalled && resolved), url: url.href, shortCircuit: true }
}
