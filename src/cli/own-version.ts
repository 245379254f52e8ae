import { readFileSync } from 'node:fs'

/** Returns this package's version, from the nearest package.json that has the name `czmq`. */
export function findPackageVersion(): string {
  for (let folder = new URL('.', import.meta.url); ; folder = new URL('..', folder)) {
    const found = readVersion(new URL('package.json', folder))
    if (found !== null) return found
    if (folder.pathname === new URL('..', folder).pathname) return 'unknown'
  }
}

function readVersion(file: URL): string | null {
  try {
    const { name, version } = JSON.parse(readFileSync(file, 'utf8'))
    return name === 'czmq' ? version : null
  } catch {
    return null
  }
}
