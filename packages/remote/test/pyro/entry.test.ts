import assert from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

const DIST = join(import.meta.dirname, '../../dist')

/** Returns the Pyro source files that these entry points load. */
function loadedBy(...entries: string[]): string[] {
  const files = new Set(entries.map((each) => join(DIST, each)))
  for (const file of files)
    for (const [, path = ''] of readFileSync(file, 'utf8').matchAll(/(?:from|import) ?['"](\.[^'"]+)['"]/g))
      files.add(join(dirname(file), path))
  const maps = [...files].map((each) => `${each}.map`).filter((each) => existsSync(each))
  const sources = maps.flatMap((each) => JSON.parse(readFileSync(each, 'utf8')).sources as string[])
  return sources.filter((each) => each.includes('/pyro/'))
}

describe('the Pyro modules', () => {
  it('are loaded only by the Pyro entry point', () => {
    assert(loadedBy('pyro.js').length > 10)
    assert.deepEqual(loadedBy('index.js', 'http.js', 'testing.js', 'cli/main.js'), [])
  })
})
