import assert from 'node:assert/strict'
import * as czmq from '../../src/index.ts'
import { classes } from '../../src/raw/generated/index.ts'
import { pageText } from './blocks.ts'
import { PYCZMQ_FUNCTIONS } from './pyczmq-functions.ts'

/** The cells of each row whose first cell has names in backticks. */
function rowsOf(page: string): string[][] {
  return [...pageText(page).matchAll(/^\| (`\w+`.*) \|$/gm)].map(([, row = '']) =>
    row.split('|').map((each) => each.trim()),
  )
}

const namesIn = (cell = ''): string[] => [...cell.matchAll(/`([\w.]+)`/g)].map(([, name = '']) => name)

/** Returns whether the package exports a name such as `zsocket.bind`, `C.zctx_test` or `Push`. */
function isExported(path: string): boolean {
  const [space = '', member] = path.split('.')
  const exported: unknown = Reflect.get(czmq, space)
  return member === undefined ? exported !== undefined : Reflect.has(Object(exported) as object, member)
}

/** Matches libzmq, and the draft classes, which the page about JavaScript alternatives lists. */
const DOCUMENTED_ELSEWHERE = /^(zargs|zproc|zosc|ztimerset|ztrie|zhttp_\w+|zmq)$/
/** Names of JavaScript's built-in classes. */
const BUILT_IN = ['Array', 'Buffer', 'Map']

describe('the migration page for pyczmq', () => {
  const rows = rowsOf('coming-from-pyczmq.md').filter(([name]) => /`z\w+_\w+`/.test(name ?? ''))

  it('is right that all 243 functions exist', () => {
    assert.equal(new Set(PYCZMQ_FUNCTIONS).size, 243)
    const listed = rows.flatMap(([name]) => namesIn(name))
    const missing = PYCZMQ_FUNCTIONS.filter((name) => {
      const checked = name.replace('_', '.').replace(/_(.)/g, (_, letter: string) => letter.toUpperCase())
      const isInC = /^zmq_|_test$/.test(name) && isExported(`C.${name}`)
      return !listed.includes(name) && !isExported(checked) && !isInC
    })
    assert.deepEqual(missing, [])
  })

  it('maps each pyczmq function to an exported function', () => {
    for (const [from, here] of rows) {
      assert.equal(namesIn(from).length, namesIn(here).length, from)
      for (const name of namesIn(here)) assert.ok(isExported(name), `${from}: ${name}`)
    }
  })
})

describe('the migration page for C', () => {
  const rows = rowsOf('coming-from-c.md').filter((row) => row.length === 4 && /^`z\w+`/.test(row[0] ?? ''))

  it('lists all stable classes of libczmq 4', () => {
    const listed = rows.flatMap(([name]) => namesIn(name))
    const absent = Object.keys(classes).filter(
      (each) => !listed.includes(each) && !DOCUMENTED_ELSEWHERE.test(each),
    )
    assert.deepEqual(absent, [])
  })

  it('names only exported namespaces and classes', () => {
    for (const [from, , here, asynchronous] of rows)
      for (const name of [...namesIn(here), ...namesIn(asynchronous)])
        if (/^(z\w+|[A-Z]\w+|types\.\w+)$/.test(name) && !BUILT_IN.includes(name))
          assert.ok(isExported(name), `${from}: ${name}`)
  })
})
