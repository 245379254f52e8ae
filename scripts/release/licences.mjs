// Checks that each package contains the licences of everything in it.

/** @typedef {import('./read.mjs').Package} Package */

/**
 * @param {Omit<Package, 'sources'>} each
 * @returns {string[]}
 */
export function findLicenceProblems({ manifest, files, libraries }) {
  const { name, license } = manifest
  const names = [...files.keys()]
  const unnamed = license ? [] : [`${name}: package.json names no license`]
  if (!names.includes('versions.json'))
    return names.includes('LICENSE') ? unnamed : [...unnamed, `${name}: LICENSE is missing`]
  // The files are named LIBRARY-FILE.txt. This project's own licence is czmq.node.txt
  const missing = ['czmq.node.txt', ...libraries.map((library) => `${library}-`)].filter(
    (start) => !names.some((file) => file.startsWith(`LICENSES/${start}`)),
  )
  return [...unnamed, ...missing.map((start) => `${name}: LICENSES/${start}… is missing`)]
}
