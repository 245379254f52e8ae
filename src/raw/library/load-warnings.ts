import { sep } from 'node:path'
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads'
import { isInArchive } from './asar.ts'
import { commonJsFile, ownPath } from './own-file.ts'
import { packageName } from './platform-package.ts'

/** Warns that no addon is loaded, because the native package belongs to another version of czmq. */
export function warnOfMismatch(path: string): void {
  if (!claimWarning('czmq:addon-mismatch')) return
  // `warnNow` is not used here, because warning listeners must not run while czmq is loading
  process.emitWarning(
    `The addon is not used, because ${path} was built for another version of czmq. ` +
      `Install czmq and ${packageName} from the same release or commit.`,
    { type: 'CzmqWarning', code: 'CZMQ_LIBRARY' },
  )
}

/**
 * Warns if a packaged Electron app uses the project that it was built from. webpack writes that path into its
 * bundle, so the app works until it is on another machine.
 */
export function warnOfProjectFiles(): void {
  const bundle = commonJsFile()
  // A global `__filename` is no bundle's path. In a renderer, it may name an imaginary electron.asar
  if (bundle === undefined || bundle === globalThis.__filename) return
  if (!isPackaged(bundle) || isPackaged(ownPath) || !claimWarning('czmq:project-files')) return
  process.emitWarning(
    `This packaged app uses ${ownPath}, so it may fail on other machines. ` +
      'See "Electron Forge" in node_modules/czmq/docs/guide/bundling.md.',
    { type: 'CzmqWarning', code: 'CZMQ_LIBRARY' },
  )
}

/** Returns whether a file is part of a packaged Electron app, with or without an archive. */
function isPackaged(path: string): boolean {
  const resources: unknown = Reflect.get(process, 'resourcesPath')
  return isInArchive(path) || (typeof resources === 'string' && path.startsWith(resources + sep))
}

/**
 * Marks the warning `key` as emitted, and returns false if it was already marked. Worker threads that start
 * later inherit the marks, and so do not repeat the warning.
 */
function claimWarning(key: string): boolean {
  if (getEnvironmentData(key)) return false
  setEnvironmentData(key, true)
  return true
}
