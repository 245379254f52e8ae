// `npm run example -- NAME` and `npm run benchmark -- [NAME]`: runs the chosen program with the other arguments.
//
//   node scripts/launch.mjs example|benchmark [NAME] [ARGUMENT...]

import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

/** @type {Record<string, { programs: Map<string, string>, fallback?: string }>} */
const COMMANDS = {
  example: {
    programs: new Map([
      ['engine', 'packages/engine/examples/density/main.ts'],
      ['pandas', 'packages/engine/examples/csv/main.ts'],
      ['dashboard', 'packages/remote/examples/dashboard/main.ts'],
    ]),
  },
  benchmark: {
    programs: new Map([
      ['tasks', 'benchmark/tasks/main.ts'],
      ['remote', 'benchmark/remote/main.ts'],
      ['dashboard', 'benchmark/dashboard/main.ts'],
      ['engine', 'benchmark/engine/main.ts'],
      ['device', 'benchmark/device/main.ts'],
    ]),
    fallback: 'benchmark/main.ts',
  },
}

const [command = '', ...words] = process.argv.slice(2)
const { programs = new Map(), fallback } = COMMANDS[command] ?? {}
const chosen = programs.get(words[0] ?? '')

if (chosen) await launch(chosen, words.slice(1))
else if (fallback) await launch(fallback, words)
else {
  console.error(`usage: npm run ${command} -- ${programs.keys().toArray().join('|')} [ARGUMENT...]`)
  process.exitCode = 2
}

/**
 * Runs a program in this process, so that it receives the signals itself.
 *
 * @param {string} program relative to the repository's root
 * @param {string[]} args
 */
async function launch(program, args) {
  const file = join(import.meta.dirname, '..', program)
  process.argv.splice(1, Infinity, file, ...args)
  await import(pathToFileURL(file).href)
}
