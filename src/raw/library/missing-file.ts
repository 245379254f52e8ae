import { fileURLToPath } from 'node:url'
import { CzmqError } from '../../common/errors.ts'
import { ownUrl } from './own-file.ts'

const DOCS_HINT =
  'The section "Bundlers" of node_modules/czmq/docs/guide/bundling.md lists what a bundle needs; platforms.md lists the native packages.'

/** Creates the error for a file of this package that is missing next to a bundled program. */
export function missingFileError(name: string): CzmqError {
  const path = fileURLToPath(new URL(name, ownUrl))
  const advice = `Copy node_modules/czmq/dist/${name} there.`
  return new CzmqError(
    'ERR_CZMQ_BUNDLE',
    `${name} is missing beside the program: ${path}. ${advice} ${DOCS_HINT}`,
  )
}

/** Creates the error for a native package that is not installed, or cannot be found from a bundle. */
export function missingPackageError(name: string, cause: unknown): CzmqError {
  const advice = `Install it for ${fileURLToPath(ownUrl)}.`
  return new CzmqError('ERR_CZMQ_BUNDLE', `The package ${name} is missing. ${advice} ${DOCS_HINT}`, { cause })
}
