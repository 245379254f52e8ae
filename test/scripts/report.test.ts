import assert from 'node:assert/strict'
import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { followReport } from '../../scripts/test/report.mjs'
import { temporaryFolder } from '../helpers/folder.ts'

describe('followReport', () => {
  it('parses each line once, even if a read ends inside a multi-byte character', () => {
    const file = join(temporaryFolder(), 'report.jsonl')
    const readReport = followReport(file)
    const reports = [readReport()]
    for (const byte of Buffer.from('{"failure":"ä"}\n{"failure":"€"}\n')) {
      appendFileSync(file, Buffer.of(byte))
      reports.push(readReport())
    }
    assert.deepEqual([reports[0]?.failures, readReport().failures], [[], ['ä', '€']])
  })
})
