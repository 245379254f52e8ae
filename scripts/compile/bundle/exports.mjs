// Checks that splitting the bundle has lost no export. esbuild silently drops a TypeScript re-export of a
// missing name, because that name could be a type.

/**
 * @param {readonly string[]} split the exports of index.js
 * @param {readonly string[]} whole the exports of a bundle that is not split
 */
export function checkExports(split, whole) {
  const lost = whole.filter((name) => !split.includes(name))
  if (lost.length === 0) return
  throw new Error(
    `index.js would not export ${lost.join(', ')}. Only functions, classes and namespaces can be exported from a module in LATER_MODULES; ` +
      'move other values to a module that is not late.',
  )
}

/**
 * @param {readonly RegExp[]} patterns the entries of LATER_MODULES
 * @param {readonly string[]} paths all modules of the bundle
 */
export function checkPatterns(patterns, paths) {
  const unused = patterns.filter((pattern) => !paths.some((path) => pattern.test(path)))
  if (unused.length > 0)
    throw new Error(`No module matches ${unused.join(', ')} of LATER_MODULES. Was it moved or renamed?`)
}
