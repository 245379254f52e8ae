// Finds the dependencies of the addon's C files. They share their headers, so only the names that they use show these.

import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

const COMMENTS_AND_STRINGS = /\/\/.*|\/\*[\s\S]*?\*\/|"(?:\\.|[^"\\\n])*"/g
/** A function's name begins its line. A variable follows its type, and is not indented. */
const DEFINITION = /^(?!s_)(\w+) \(|^(?!static|typedef|extern)\w[\w *]*[ *](\w+)(?: \[\w*\])?(?: =|;)/gm

/** Returns for each C file the files whose functions or variables it uses. */
export function readCDependencies(root: string): Map<string, Set<string>> {
  const paths = globSync('native/**/*.c', { cwd: root, exclude: ['native/build'] }).sort()
  const files = paths.map((path) => {
    const code = readFileSync(join(root, path), 'utf8').replaceAll(COMMENTS_AND_STRINGS, '')
    const defined = new Set(code.matchAll(DEFINITION).map(([, name, variable]) => name ?? variable))
    return { path, defined, used: new Set(code.match(/\w+/g)).difference(defined) }
  })
  return new Map(
    files.map(({ path, used }) => {
      const targets = files.filter(({ defined }) => !defined.isDisjointFrom(used))
      return [path, new Set(targets.map((target) => target.path))]
    }),
  )
}
