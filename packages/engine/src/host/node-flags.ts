// Selects the Node.js flags that engines inherit, such as a TypeScript loader or the heap size.

import { createRequire } from 'node:module'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'

/**
 * Flags that engines must not inherit: they select the code to run, or name a port or file that only one
 * process can use.
 */
const OWN = new RegExp(
  '^(?:-(?:[epci]|pe)$|--(?:(?:eval|print|check|interactive|run|input-type|entry-url|title|redirect-warnings|localstorage-file|tls-keylog)$' +
    '|inspect|debug-port|watch|test|prof|cpu-prof|heap-prof|trace-event|build-snapshot|snapshot-blob|env-file' +
    '|experimental-(?:test-coverage|config-file|default-config-file)))',
)
const REQUIRES = /^(?:-r|--require)$/
const IMPORTS = /^--(?:import|loader|experimental-loader)$/
const PATHS =
  /^--(?:icu-data-dir|openssl-config|diagnostic-dir|report-dir|report-directory|experimental-policy)$/

/**
 * The base for relative paths in flags. It is wrong only if the program changed directory before loading this
 * package.
 */
const START = process.cwd()

/** @param cwd the engines' working directory */
export function inheritedFlags(flags: readonly string[], cwd: string | undefined): string[] {
  const isElsewhere = resolve(cwd ?? '') !== START
  let name = ''
  return flags.flatMap((word) => {
    // A word without a leading dash is the value of the preceding flag
    const [, flag, value] = word.startsWith('-')
      ? (/^([^=]*)(?:=(.*))?$/s.exec(word) ?? [])
      : [word, undefined, word]
    if (flag !== undefined) name = flag.replaceAll('_', '-')
    if (OWN.test(name)) return []
    if (value === undefined || !isElsewhere) return [word]
    return [`${flag === undefined ? '' : `${flag}=`}${absolute(name, value)}`]
  })
}

/** Filters the flags in a NODE_OPTIONS string in the same way. */
export function inheritedOptions(options: string, cwd: string | undefined): string {
  const words = (options.match(/(?:"(?:\\.|[^"\\])*"|[^\s"])+/g) ?? []).map((word) =>
    word.replace(/"((?:\\.|[^"\\])*)"/g, (_, quoted: string) => quoted.replace(/\\(.)/g, '$1')),
  )
  const quoted = (word: string) => (/[\s"]/.test(word) ? `"${word.replace(/["\\]/g, '\\$&')}"` : word)
  return inheritedFlags(words, cwd).map(quoted).join(' ')
}

function absolute(flag: string, value: string): string {
  if (PATHS.test(flag)) return resolve(START, value)
  if (!REQUIRES.test(flag) && !IMPORTS.test(flag)) return value
  try {
    const file = createRequire(join(START, 'flags.js')).resolve(value)
    return IMPORTS.test(flag) && file !== value ? pathToFileURL(file).href : file
  } catch {
    // The value is a URL, or a package that only `import` can resolve
    return value
  }
}
