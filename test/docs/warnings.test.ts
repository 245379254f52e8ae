import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pageText } from './blocks.ts'
import { files, ROOT } from './files.ts'

/** Names of environment variables that look like codes. */
const VARIABLES = ['CZMQ_EVENT_LOOP', 'CZMQ_REMOTE_NAMESERVER', 'CZMQ_REMOTE_RULES']
/** Codes of errors that look like codes of warnings. */
const ERROR_CODES = ['CZMQ_ENGINE_CHANGED_ARGS', 'CZMQ_ENGINE_FILE_IN_USE']
/** Matches a call of `process.emitWarning`, up to the line that closes it. */
const EMITTING_CALL = /^( *).*process\.emitWarning\((?:.*\)$|[\s\S]*?^\1[})])/gm

describe('the table of warnings', () => {
  const sources = files
    .filter(
      (file) =>
        /^(?:packages\/\w+\/)?src\/.*\.ts$|^native\/.*\.c$/.test(file) && !file.includes('/generated/'),
    )
    .map((file) => readFileSync(join(ROOT, file), 'utf8'))
    .join('\n')

  it('has one row for each code in the sources, and no other', () => {
    const codes = [...new Set(sources.match(/(?<=['"])CZMQ_\w*[A-Z\d](?=['"])/g))]
    const listed = pageText('warnings.md').match(/(?<=^\| `)CZMQ_\w+/gm)
    const others = [...VARIABLES, ...ERROR_CODES]
    assert.deepEqual(listed?.sort(), codes.filter((code) => !others.includes(code)).sort())
  })

  it('misses no warning that is emitted without a code', () => {
    const calls = sources.match(EMITTING_CALL) ?? []
    assert.ok(calls.length > 20)
    assert.deepEqual(
      calls.filter((call) => !/\bcode(?:[:,]| })|\((?:warning|text, (?:options|fields))\)/.test(call)),
      [],
    )
  })
})
