import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { readCertificate, readPublicKey } from '../../src/certificates/file.ts'
import { formatPublicFile } from '../../src/certificates/text.ts'
import { freshFolder } from '../helpers/folder.ts'

const KEY = 'rq:rM>}U?@Lns47E1%kR.o@n%FcmmsL/@{H8]yf7'

describe('a certificate file', () => {
  const folder = freshFolder()
  const path = () => join(folder(), 'ada')
  const text = formatPublicFile({ publicKey: KEY, secretKey: null, metadata: new Map([['city', 'Zürich']]) })
  const utf16 = Buffer.from(`\ufeff${text}`, 'utf16le')

  const saved: Record<string, string | Buffer> = {
    'with Windows line ends': text.replaceAll('\n', '\r\n'),
    'with a byte order mark': `\ufeff${text}`,
    'in UTF-16LE': utf16,
    'in UTF-16BE': Buffer.from(utf16).swap16(),
  }
  for (const [how, content] of Object.entries(saved))
    it(`is read when it was saved ${how}`, () => {
      writeFileSync(path(), content)
      const { publicKey, metadata } = readCertificate(path())
      assert.deepEqual([publicKey, metadata.get('city')], [KEY, 'Zürich'])
    })

  const refused: [how: string, content: string | Buffer, line: RegExp][] = [
    ['in a code page', Buffer.from(text, 'latin1'), /line 8 is not UTF-8/],
    ['with tabs', text.replaceAll('    ', '\t'), /line 8 is indented with a tab/],
    ['in UTF-16 without a mark', Buffer.from(text, 'utf16le'), /line 1 looks like UTF-16/],
  ]
  for (const [how, content, line] of refused)
    it(`is refused with EBADMSG, naming the path and line, when it was saved ${how}`, () => {
      writeFileSync(path(), content)
      assert.throws(() => readCertificate(path()), { code: 'EBADMSG', message: line })
      assert.throws(() => readCertificate(path()), {
        message: /^EBADMSG: '.*ada' is not a certificate: line/,
      })
    })

  it('that contains only a bare key is accepted by readPublicKey, but not by readCertificate', () => {
    for (const content of [KEY, `${KEY}\n`, `\ufeff${KEY}\r\n`, Buffer.from(`\ufeff${KEY}\n`, 'utf16le')]) {
      writeFileSync(path(), content)
      assert.equal(readPublicKey(path()).publicKey, KEY)
      assert.throws(() => readCertificate(path()), { code: 'EBADMSG' })
    }
    writeFileSync(path(), text)
    assert.equal(readPublicKey(path()).publicKey, KEY)
  })
})
