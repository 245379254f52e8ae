// Divides the quick test files between `npm test`, which must take under four minutes on a slow machine, and
// `npm run test:heavy`.

import { readFileSync } from 'node:fs'
import { listTestFiles } from './files.mjs'

/** Returns the files that test/heavy.txt lists. */
export function readHeavyList() {
  return readFileSync('test/heavy.txt', 'utf8').match(/^[^#\s]+/gm) ?? []
}

/** Returns the files of `npm test`. */
export function listLightTests() {
  const heavy = new Set(readHeavyList())
  return listTestFiles('quick').filter((file) => !heavy.has(file))
}

/** Returns the files that `npm test` omits, and those that it runs with fewer rounds. */
export function listHeavyTests() {
  const light = new Set(listLightTests())
  return listTestFiles('quick').filter(
    (file) => !light.has(file) || readFileSync(file, 'utf8').includes("helpers/rounds.ts'"),
  )
}
