// The flags of this Node.js that engines inherit, such as a loader for TypeScript or the size of the heap.

import { createRequire } from 'node:module'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'

/** Flags that choose what runs, or that name a port or file which only one process can have. */
const OWN = new RegExp(
  '^(?:-(?:[epci]|pe)$|--(?:(?:eval|print|check|interactive|run|input-type|entry-url|title|redirect-warnings|localstorage-file|tls-keylog)$' +
    '|inspect|debug-port|watch|test|prof|cpu-prof|heap-prof|trace-event|build-snapshot|snapshot-blob|env-file' +
    '|experimental-(?:test-coverage|config-file|default-config-file)))',
)
const REQUIRES = /^(?:-r|--require)$/
const IMPORTS = /^--(?:import|loader|experimental-loader)$/
const PATHS =
  /^--(?:icu-data-dir|openssl-config|diagnostic-dir|report-dir|report-directory|experimental-policy)$/

/** Where relative names in the flags begin, unless the program changed its folder before it loaded this package. */
const START = process.cwd()

/** @param cwd the working folder of the engines */
export function inheritedFlags(flags: readonly string[], cwd: string | undefined): string[] {
  const isElsewhere = resolve(cwd ?? '') !== START
  let name = ''
  return flags.flatMap((word) => {
    // A word without a dash is the value of the flag before it
    const [, flag, value] = word.startsWith('-')
      ? (/^([^=]*)(?:=(.*))?$/s.exec(word) ?? [])
      : [word, undefined, word]
    if (flag !== undefined) name = flag.replaceAll('_', '-')
    if (OWN.test(name)) return []
    if (value === undefined || !isElsewhere) return [word]
    return [`${flag === undefined ? '' : `${flag}=`}${absolute(name, value)}`]
  })
}

/** The same for NODE_OPTIONS. */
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
    // A URL, or a package that only `import` finds
    return value
  }
}
