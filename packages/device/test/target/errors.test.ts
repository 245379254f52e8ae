import { deepEqual } from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import * as exported from '../../src/index.ts'

describe('the page on errors', () => {
  it('names every exported error class', () => {
    const page = readFileSync(new URL('../../docs/errors.md', import.meta.url), 'utf8')
    const missing = Object.entries(exported).filter(
      ([name, value]) => value.prototype instanceof Error && !page.includes(`\`${name}\``),
    )
    deepEqual(missing, [])
  })
})
