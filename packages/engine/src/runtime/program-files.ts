// What an engine knows about each of the program's files. An installed file takes the place of the file of that name
// in the working directory, and is known by that path, its home.

import { readFileSync } from 'node:fs'
import module from 'node:module'
import { basename, dirname, join, resolve } from 'node:path'
import { isModuleNamespaceObject } from 'node:util/types'
import { CODE_FILE } from './code.ts'
import { ImportGraph } from './import-graph.ts'
import type { InstalledFiles } from './installed.ts'

export const WORKING_FOLDER: string = dirname(resolve(CODE_FILE))
/** Bun has no hooks. */
export const HAS_HOOKS: boolean = module.registerHooks !== undefined
export const requireCache: NodeJS.Require['cache'] = module.createRequire(CODE_FILE).cache

export class ProgramFile {
  readonly home: string
  /** The path from which the file is loaded. It differs from the home only for an installed file. */
  location: string
  isInstalled = false
  /** Whether the installed file may yet be loaded from its home, because no import has resolved it. */
  isUnresolved = false
  /** The revision at which the module at the home was last unloaded. */
  unloadedAt: number | undefined
  /** Whether `import` has resolved the file since it was last unloaded. */
  isImported = false
  /** Whether the file is known to be an ES module. */
  isEsModule = false
  /** The digest of the module that was loaded from the working directory, as it was then. */
  #digest: string | undefined

  constructor(home: string) {
    this.home = home
    this.location = home
  }

  get isAtHome(): boolean {
    return this.location === this.home
  }

  /** Whether `require` would find old code at the home. It ignores the query of an ES module. */
  get isCachedForRequire(): boolean {
    return this.unloadedAt !== undefined && this.isEsModule
  }

  /** The exports that `require` has loaded, if any. */
  get required(): unknown {
    return requireCache[this.location]?.exports
  }

  isLoadedWith(text: string): boolean {
    return this.#digest !== undefined && this.#digest === computeDigest(text)
  }

  recordDigest(): void {
    try {
      this.#digest ??= computeDigest(readFileSync(this.home))
    } catch {
      // Node.js reports the problem when it loads the file
    }
  }

  /** Makes the next import load the file again. An installed file is then loaded from `folder`. */
  unload(revision: number, folder: string): void {
    if (this.#digest !== undefined || !this.isInstalled) this.unloadedAt = revision
    if (isModuleNamespaceObject(this.required)) this.isEsModule = true
    delete requireCache[this.location]
    this.#digest = undefined
    this.isImported = false

    if (!this.isInstalled) return
    this.location = join(folder, basename(this.home))
    this.isUnresolved = true
  }
}

class ProgramFiles {
  readonly graph: ImportGraph = new ImportGraph(WORKING_FOLDER)
  /** Undefined until the first installation. */
  installed: InstalledFiles | undefined
  readonly #byHome = new Map<string, ProgramFile>()

  get(home: string): ProgramFile {
    return this.#byHome.getOrInsertComputed(home, () => new ProgramFile(home))
  }

  isInstalled(home: string): boolean {
    return this.#byHome.get(home)?.isInstalled === true
  }

  listInstalledHomes(): string[] {
    return [...this.#byHome.keys()].filter((home) => this.isInstalled(home))
  }

  toHome(path: string): string {
    return this.installed?.contains(path) ? join(WORKING_FOLDER, basename(path)) : path
  }
}

export const files: ProgramFiles = new ProgramFiles()

function computeDigest(content: string | Buffer): string {
  // Loaded here, because it would delay the start of every engine
  return process.getBuiltinModule('node:crypto').hash('sha256', content)
}
