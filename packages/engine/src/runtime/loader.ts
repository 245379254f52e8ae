// Installs files, unloads the modules that they outdate, and finds the modules that are loaded.

import module from 'node:module'
import { basename, join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { isModuleNamespaceObject } from 'node:util/types'
import { importFromWorkingFolder } from './code.ts'
import { InstalledFiles } from './installed.ts'
import { files, HAS_HOOKS, requireCache, WORKING_FOLDER } from './program-files.ts'

/** How long to wait for an outdated module whose top-level `await` has not finished. */
const LOADING_WAIT_MS = 1000

/** Counts the installations that have changed a file. */
export let revision = 0

/** Returns the URL of the installed file that a specifier in the working directory refers to, if any. */
export function findInstalledFile(specifier: string): string | undefined {
  const home = join(WORKING_FOLDER, specifier)
  if (!specifier.startsWith('./') || !files.isInstalled(home)) return undefined
  return pathToFileURL(files.get(home).location).href
}

/** Returns the files whose text is not installed yet. */
export function findChanged(sent: readonly (readonly [string, string])[]): Map<string, string> {
  const texts = new Map(sent.map(([path, text]) => [basename(path), text]))
  return new Map([...texts].filter(([name, text]) => files.installed?.texts.get(name) !== text))
}

/** Returns the homes of the modules that these files replace, and of their importers. */
export function findOutdated(changed: ReadonlyMap<string, string>): Set<string> {
  const replaced = [...changed]
    .map(([name, text]) => ({ home: join(WORKING_FOLDER, name), text }))
    .filter(({ home, text }) => !files.get(home).isLoadedWith(text))
    .map(({ home }) => home)
  // Without hooks, any installed file may be an importer
  if (!HAS_HOOKS && replaced.some((home) => files.isInstalled(home)))
    return new Set([...replaced, ...files.listInstalledHomes()])

  // `require` skips the hooks if another file in the same folder has made the same request
  for (const [path, loaded] of Object.entries(HAS_HOOKS ? requireCache : {})) {
    if (files.graph.isInPackage(path)) continue
    for (const { filename } of loaded?.children ?? [])
      if (filename) files.graph.add(files.toHome(path), files.toHome(filename))
  }
  return files.graph.addImporters(replaced)
}

/**
 * Installs files, and unloads what they outdate.
 *
 * @param parent the folder for installed files
 * @returns the homes of the unloaded files
 */
export function replaceFiles(parent: string, changed: ReadonlyMap<string, string>): Set<string> {
  const outdated = findOutdated(changed)
  files.installed ??= new InstalledFiles(parent, WORKING_FOLDER)
  const link = files.installed.write(changed)
  // Bun follows only some links, but it unloads ES modules through `require.cache`
  const folder = HAS_HOOKS ? link : files.installed.folder
  revision++

  // A module that was loaded with the same text stays where it is
  // A module that was loaded with the same text is not outdated, and stays where it is
  for (const name of changed.keys()) files.get(join(WORKING_FOLDER, name)).isInstalled = true
  for (const home of outdated) files.get(home).unload(revision, folder)
  files.graph.forgetImportsOf(outdated)
  return outdated
}

/** Imports a file by its home. */
export function importFile(home: string): Promise<object> {
  return importFromWorkingFolder(pathToFileURL(files.get(home).location).href)
}

/** Returns the namespace of a file's module, if that is loaded. It runs no code. */
export async function findLoaded(home: string): Promise<object | undefined> {
  const file = files.get(home)
  const imported = file.isImported ? await importIfLoaded(home) : undefined
  const required = imported ?? file.required
  if (required === undefined) return undefined
  return isModuleNamespaceObject(required) ? (required as object) : { default: required }
}

/** A file may have been resolved without being loaded, as by `import.meta.resolve`. */
async function importIfLoaded(home: string): Promise<object | undefined> {
  const hooks = module.registerHooks({
    load(url, context, next) {
      if (!url.startsWith('file:') || files.toHome(fileURLToPath(url)) !== home) return next(url, context)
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
