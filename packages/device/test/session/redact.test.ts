import { equal, ok } from 'node:assert/strict'
import { Redactor, StreamRedactor } from '../../src/session/redact.ts'

/** The secret, the received text, and the shown text. */
const table: readonly [string, string, string][] = [
  ['s3cr/t', 'password s3cr/t ok', 'password <enable> ok'],
  ['s3cr/t', 'http://ada:s3cr%2Ft@h http://ada:s3cr%2ft@h', 'http://ada:<enable>@h http://ada:<enable>@h'],
  ['ä b', 'x=%C3%A4+b y=%c3%a4%20b', 'x=<enable> y=<enable>'],
  ['love"lace', '{"password":"love\\"lace"}', '{"password":"<enable>"}'],
  ['lovelace', 'love\r\nlace love \rlace love\x1b[Klace', '<enable> <enable> <enable>'],
  ['(a+)$', 'pre(a+)$post', 'pre<enable>post'],
]

describe("secrets in a device's output", () => {
  for (const [secret, text, shown] of table)
    it(`are hidden regardless of chunk boundaries: ${JSON.stringify(text)}`, () => {
      const redactor = new Redactor()
      redactor.add(secret, 'enable')
      equal(redactor.hide(text), shown)
      for (let end = 0; end <= text.length; end++) {
        const redaction = new StreamRedactor(redactor)
        const pieces = [
          redaction.push(text.slice(0, end)),
          redaction.push(text.slice(end)),
          redaction.flush(),
        ]
        equal(pieces.join(''), shown, `cut at ${end}`)
      }
      const redaction = new StreamRedactor(redactor)
      equal([...text].map((letter) => redaction.push(letter)).join('') + redaction.flush(), shown)
    })

  it('are hidden if one secret is a prefix of another', () => {
    const redactor = new Redactor()
    redactor.add('pass', 'short')
    redactor.add('password', 'long')
    const redaction = new StreamRedactor(redactor)
    equal(
      redaction.push('a pass') + redaction.push('word, a pass') + redaction.push('age'),
      'a <long>, a <short>age',
    )
  })

  it('are hidden if they are cut off', () => {
    const redactor = new Redactor()
    redactor.add('lovelace', 'password')
    const redaction = new StreamRedactor(redactor)
    equal(redaction.push('a lovela') + redaction.flush(), 'a <password>')
    equal(redaction.push('box l') + redaction.flush(), 'box l')
  })

  it('are not mistaken for one letter before the last line breaks', () => {
    const redactor = new Redactor()
    redactor.add('3fa85f64', 'mark')
    for (const text of ['exit 3\r\n\r\n', 'exit 3\r\n\x1b[?2004l', '3    ', '3\x1b[?20'])
      equal(redactor.hideAll(text), text)
    equal(redactor.hideAll('3f\r\na8'), '<mark>')
  })

  it('are found in linear time', () => {
    const redactor = new Redactor()
    redactor.add('a'.repeat(40), 'password')
    const redaction = new StreamRedactor(redactor)
    const text = `${'a'.repeat(39)}\r\n \r\n \r`.repeat(20_000)
    const start = process.cpuUsage()
    ok(redaction.push(text).length > 0)
    const { user, system } = process.cpuUsage(start)
    ok(user + system < 5_000_000, `${(user + system) / 1000} ms of CPU time`)
  })
})
