// Checks that each binary was built from the pinned releases. A fallback lets a clone build, but it is older.

import { basename } from 'node:path'

/**
 * @param {Pick<import('./read.mjs').Package, 'manifest' | 'sources'>} each
 * @returns {string[]}
 */
export function findFallbackProblems({ manifest, sources }) {
  return Object.entries(sources)
    .filter(([, { insteadOf }]) => insteadOf !== undefined)
    .map(
      ([library, { version, insteadOf, debian }]) =>
        `${manifest.name} has ${library} ${version}, the fallback for ${insteadOf}. ` +
        `Delete ${basename(debian)} from czmq's cache, and run npm run build:prebuilt -- --all ` +
        `on a machine that can download ${insteadOf}`,
    )
}
