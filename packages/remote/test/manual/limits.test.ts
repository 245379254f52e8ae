import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { CONTEXT_OPTIONS, LOCATE_OPTIONS } from '../../src/client/context-options.ts'
import { MAX_ATTACHMENTS } from '../../src/protocol/messages.ts'
import { MAX_VALUE_DEPTH } from '../../src/protocol/type-codecs.ts'
import { DAEMON_OPTIONS } from '../../src/server/daemon-options.ts'
import { DEFAULT_LEASE_MS } from '../../src/services/nameserver-api.ts'
import { DEFAULT_TIMEOUT_MS } from '../../src/session/route.ts'
import { DEFAULT_MAX_JSON_BYTES } from '../../src/transport/fragmentation.ts'

const pages = ['limits', 'options']
  .map((name) => readFileSync(join(import.meta.dirname, `../../docs/${name}.md`), 'utf8'))
  .join('\n')

describe('the documented limits', () => {
  for (const [what, limit] of [
    ['`maxMessageSize`', `${DEFAULT_MAX_JSON_BYTES / 2 ** 20} MiB`],
    ['attachments of a message', MAX_ATTACHMENTS.toLocaleString('en')],
    ['nesting of values, with the list of arguments', `${MAX_VALUE_DEPTH} levels`],
    ['`lease`', DEFAULT_LEASE_MS.toLocaleString('en')],
    ['`timeout`', String(DEFAULT_TIMEOUT_MS)],
  ]) {
    it(`match the source code for ${what}`, () => {
      assert.ok(pages.includes(`| ${what} | ${limit}`), limit)
    })
  }
})

describe('the documented options', () => {
  it('include all public options of daemons, contexts and locate', () => {
    const page = readFileSync(join(import.meta.dirname, '../../docs/options.md'), 'utf8')
    const names = Object.keys({ ...DAEMON_OPTIONS, ...CONTEXT_OPTIONS, ...LOCATE_OPTIONS })
    const undocumented = names.filter((name) => !page.includes(`\`${name}\``))
    assert.deepEqual(undocumented, [])
  })
})
