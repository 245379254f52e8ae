import assert from 'node:assert/strict'
import { fc } from '../../../../test/helpers/fast-check.ts'
import { MAX_JOINED_BYTES, MAX_JOINED_MESSAGES, splitJoined, toLine } from '../../src/protocol/joined.ts'
import { COMMANDS, pack } from '../../src/protocol/messages.ts'

const JOINABLE = COMMANDS.filter((each) => each !== 'HELLO')
const LINE = new RegExp(`^(${JOINABLE.join('|')}) ([^\\n]*)\\n$`)

/** The rules of wire-format.md, for a frame as Latin-1. */
function splitByManual(text: string): string[][] | null {
  const matches = text.split(/(?<=\n)/).map((line) => LINE.exec(line))
  if (text.length > 16_384 || matches.length > 64 || matches.includes(null)) return null
  return matches.map((match) => ['', ...(match?.slice(1) ?? [])])
}

const split = (text: string): string[][] | null =>
  splitJoined(Buffer.from(text, 'latin1'))?.map((frames) => frames.map((each) => each.toString('latin1'))) ??
  null

describe('a joined frame', () => {
  const message = fc
    .tuple(fc.constantFrom(...JOINABLE.filter((each) => each !== 'CAST')), fc.string({ unit: 'binary' }))
    .map(([command, text]) => pack(command, { text: `${text}\nBYE {}\n` }))

  it('is split into the messages that were joined, whatever their values contain', async () => {
    await fc.assert(
      fc.property(fc.array(message, { minLength: 1, maxLength: MAX_JOINED_MESSAGES }), (messages) => {
        const frame = Buffer.from(messages.map(toLine).join(''))
        const expected = messages.map((frames) => ['id', ...frames])
        assert.deepEqual(
          splitJoined(frame, Buffer.from('id'))?.map((each) => each.map(String)),
          expected,
        )
      }),
    )
  })

  it('is accepted or refused as the manual says, whatever its bytes are', async () => {
    const bytes = fc.uint8Array({ maxLength: 6 }).map((each) => Buffer.from(each).toString('latin1'))
    const piece = fc.oneof(fc.constantFrom(...COMMANDS, ' ', '\n', '\0', '{}'), bytes)
    const line = fc
      .tuple(fc.constantFrom(...COMMANDS), bytes)
      .map(([command, rest]) => `${command} ${rest}\n`)
    const parts = fc.array(fc.oneof({ arbitrary: line, weight: 5 }, piece), { maxLength: 6 })
    await fc.assert(
      fc.property(parts, (all) => assert.deepEqual(split(all.join('')), splitByManual(all.join('')))),
      { numRuns: 3000 },
    )
  })

  it('is limited in its bytes and its messages', () => {
    const ofSize = (bytes: number): string => `${'OK '.padEnd(bytes - 1, 'x')}\n`
    assert.equal(split(ofSize(MAX_JOINED_BYTES))?.length, 1)
    assert.equal(split(ofSize(MAX_JOINED_BYTES + 1)), null)
    assert.equal(split('OK {}\n'.repeat(MAX_JOINED_MESSAGES))?.length, MAX_JOINED_MESSAGES)
    assert.equal(split('OK {}\n'.repeat(MAX_JOINED_MESSAGES + 1)), null)
  })

  it('gets no HELLO, one-way call, attachment, long header or line break', () => {
    assert.equal(toLine(pack('HELLO', {})), null)
    assert.equal(toLine(pack('CAST', {})), null)
    assert.equal(toLine(pack('CALL', {}, [Buffer.alloc(1)])), null)
    assert.equal(toLine(pack('CALL', { text: 'x'.repeat(2048) })), null)
    assert.equal(toLine(['', 'CALL', '{\n}']), null)
  })
})
