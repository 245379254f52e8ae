import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import * as czmq from '../../src/index.ts'
import { classes } from '../../src/raw/generated/index.ts'

const page = readFileSync(join(import.meta.dirname, '../../docs/guide/javascript-instead.md'), 'utf8')
const [rawOnly = '', drafts = '', namespaces = ''] = page
  .split('\n| class')
  .slice(1)
  .join('\n| class')
  .split(/\n\| (?:class|namespace)/)

/** The names in the first column. */
function readFirstColumn(table: string): string[] {
  return [...table.matchAll(/^\| ((?:`\w+`(?:, )?)+) \|/gm)].flatMap(
    ([, cell = '']) => cell.match(/\w+/g) ?? [],
  )
}

const declaredNames = Object.values(classes).flatMap(({ prototypes }) => Object.keys(prototypes))
const isDeclared = (name: string) => declaredNames.some((each) => each.startsWith(`${name}_`))

describe('the page of classes that have no namespace', () => {
  it('lists as raw-only the classes that are declared in C but have no namespace', () => {
    const names = readFirstColumn(rawOnly)
    assert.equal(names.length, 10)
    for (const each of names) assert.deepEqual([each, isDeclared(each), each in czmq], [each, true, false])
  })

  it('lists as drafts only classes that have no binding', () => {
    const names = readFirstColumn(drafts)
    assert.equal(names.length, 7)
    for (const each of names) assert.deepEqual([each, isDeclared(each), each in czmq], [each, false, false])
  })

  it('lists as namespaces only names that are exported', () => {
    const names = readFirstColumn(namespaces)
    assert.equal(names.length, 6)
    for (const each of names) assert.ok(each in czmq, each)
  })
})
