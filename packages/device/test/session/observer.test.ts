import { equal } from 'node:assert/strict'
import { Observer } from '../../src/session/observer.ts'
import { Redactor } from '../../src/session/redact.ts'

/** Returns what a listener has seen after these chunks, in a session whose random mark is 4abcdef0. */
function seenAfter(chunks: Iterable<string>): string {
  const observer = new Observer('host', null, new Redactor())
  let seen = ''
  observer.on('output', (text) => {
    seen += text
  })
  observer.typed(" PS1='_''4abcdef0:$?:0> '\r")
  for (const each of chunks) observer.received(Buffer.from(each), true)
  return seen
}

describe("a listener for 'output'", () => {
  it("gets output at once that ends like the beginning of the session's mark", () => {
    for (const text of ['4', 'line 24\r\n', 'id 4ab']) equal(seenAfter([text]), text)
  })

  it('gets our shell prompt as a plain one, even if it arrives character by character', () => {
    equal(seenAfter('44\r\n_4abcdef0:4:1004> '), '44\r\n$ ')
  })
})
