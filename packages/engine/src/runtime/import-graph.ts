// Records which of the program's files have imported each other, so that `install` knows what to load again.
// Packages are left out. An installed file has the path that it would have in the working directory.

import { sep } from 'node:path'

const PACKAGES_FOLDER = `${sep}node_modules${sep}`

export class ImportGraph {
  readonly #workingFolder: string
  readonly #importers = new Map<string, Set<string>>()

  constructor(workingFolder: string) {
    this.#workingFolder = workingFolder
  }

  /** Returns whether a file belongs to a package. The working directory itself may be inside one. */
  isInPackage(path: string): boolean {
    const start = path.startsWith(this.#workingFolder + sep) ? this.#workingFolder.length : 0
    return path.includes(PACKAGES_FOLDER, start)
  }

  add(importer: string, imported: string): void {
    if (this.isInPackage(importer) || this.isInPackage(imported)) return
    this.#importers.getOrInsertComputed(imported, () => new Set()).add(importer)
  }

  /** Returns the files, and all that have imported one of them, directly or not. */
  addImporters(paths: Iterable<string>): Set<string> {
    const found = new Set(paths)
    for (const path of found) for (const importer of this.#importers.get(path) ?? []) found.add(importer)
    return found
  }

  /** Forgets what these files have imported, because their new code may import others. */
  forgetImportsOf(paths: ReadonlySet<string>): void {
    for (const importers of this.#importers.values())
      for (const importer of importers) if (paths.has(importer)) importers.delete(importer)
  }
}
