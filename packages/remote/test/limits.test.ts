import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { MOST_ATTACHMENTS } from '../src/protocol/messages.ts'
import { DEEPEST } from '../src/protocol/type-codecs.ts'
import { LEASE } from '../src/services/nameserver-api.ts'
import { MOST_VALUES } from '../src/transport/fragmentation.ts'

const reference = readFileSync(join(import.meta.dirname, '../docs/reference.md'), 'utf8')

describe('the limits in the reference', () => {
  for (const [what, limit] of [
    ['values of a call, as JSON', `${MOST_VALUES / 2 ** 20} MiB`],
    ['attachments of a message', MOST_ATTACHMENTS.toLocaleString('en')],
    ['nesting of values, with the list of arguments', `${DEEPEST} levels`],
    ['lease of a name', `${LEASE / 1000} s`],
  ]) {
    it(`are those of the source for ${what}`, () => {
      assert.ok(reference.includes(`| ${what} | ${limit}`), limit)
    })
  }
})
