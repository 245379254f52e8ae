import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pageText } from './blocks.ts'
import { files, ROOT } from './files.ts'

const SOURCE = /^(?:packages\/\w+\/)?src\/.*\.ts$/
const QUOTATION = /"([^"\n]+)" (?:of|in) node_modules\/czmq\/docs\/guide\/([\w.-]+\.md)/g

describe('a section of the guide', () => {
  it('exists if a message quotes it', () => {
    const quotations = files
      .filter((file) => SOURCE.test(file))
      .flatMap((file) => [...readFileSync(join(ROOT, file), 'utf8').matchAll(QUOTATION)])
    assert.ok(quotations.length >= 3)
    for (const [quotation, heading, page = ''] of quotations)
      assert.ok(pageText(page).includes(`# ${heading}\n`), quotation)
  })
})
