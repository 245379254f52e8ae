import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { MAX_ATTACHMENTS } from '../src/protocol/messages.ts'
import { MAX_VALUE_DEPTH } from '../src/protocol/type-codecs.ts'
import { DEFAULT_LEASE_MS } from '../src/services/nameserver-api.ts'
import { DEFAULT_MAX_JSON_BYTES } from '../src/transport/fragmentation.ts'

const reference = readFileSync(join(import.meta.dirname, '../docs/reference.md'), 'utf8')

describe('the documented limits', () => {
  for (const [what, limit] of [
    ['values of a call, as JSON', `${DEFAULT_MAX_JSON_BYTES / 2 ** 20} MiB`],
    ['attachments of a message', MAX_ATTACHMENTS.toLocaleString('en')],
    ['nesting of values, with the list of arguments', `${MAX_VALUE_DEPTH} levels`],
    ['lease of a name', `${DEFAULT_LEASE_MS / 1000} s`],
  ]) {
    it(`match the source code for ${what}`, () => {
      assert.ok(reference.includes(`| ${what} | ${limit}`), limit)
    })
  }
})
