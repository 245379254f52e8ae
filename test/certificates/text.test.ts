import assert from 'node:assert/strict'
import { parseCertificate } from '../../src/certificates/text.ts'
import { runCode } from '../helpers/child.ts'
import { chooseRounds } from '../helpers/rounds.ts'

const KEY = 'rq:rM>}U?@Lns47E1%kR.o@n%FcmmsL/@{H8]yf7'

/** Reads a certificate with this line of metadata. */
function metadataIn(line: string): Record<string, string> {
  const text = `metadata\n${line}\ncurve\n    public-key = "${KEY}"\n`
  return Object.fromEntries(parseCertificate(Buffer.from(text, 'latin1')).metadata)
}

describe('parsing a certificate', () => {
  const accepted: [string, Record<string, string>][] = [
    ['    name = "Joe"', { name: 'Joe' }],
    ['    name = \'Joe "x"\' # comment', { name: 'Joe "x"' }],
    ['    name = Joe # comment', { name: 'Joe' }],
    ['    name=Joe\t\r', { name: 'Joe' }],
    ['    name', { name: '' }],
    ['    name # comment', { name: '' }],
    ['    name =', { name: '' }],
    ['    name =#comment', { name: '' }],
    ['    a = 1\n    a = 2', { a: '1' }],
    ['    a = 1\n        b = 2\n    c = 3', { a: '1', c: '3' }],
    ['# comment\n\n    a = 1', { a: '1' }],
    ['    a = 1\nmetadata\n    b = 2', { a: '1' }],
    ['    a = 1\nother = x\n    b = 2', { a: '1' }],
    ['    a = 1\0 garbage', { a: '1' }],
  ]
  for (const [line, metadata] of accepted) {
    it(`reads the metadata ${JSON.stringify(line)} as ${JSON.stringify(metadata)}`, () => {
      assert.deepEqual(metadataIn(line), metadata)
    })
  }

  const refused: [string, RegExp][] = [
    ['    name = "Joe', /^line 2 lacks a closing quote$/],
    ['    name = "Joe" x', /^line 2 has extra text after its value$/],
    ['    name Joe', /^line 2 has something other than a value after its name$/],
    ['  name = Joe', /^line 2 is not indented by four spaces per level$/],
    ['\tname = Joe', /^line 2 is indented with a tab; ZPL has four spaces per level$/],
    ['        name = Joe', /^line 2 is indented too far$/],
    ['    = Joe', /^line 2 has no name$/],
    ['    /name = Joe', /^line 2 has a name with \/ at its start or end$/],
    ['    name = "\xff"', /^line 2 is not UTF-8; save the file as UTF-8$/],
    ['    name = \xe2\x80\x9cJoe\xe2\x80\x9d', /^line 2 has typographic quotes around its value/],
    ['    name = "a\rb"', /control characters/],
    [`    name = ${'x'.repeat(509)}`, /at most 512 bytes/],
  ]
  for (const [line, message] of refused) {
    it(`throws for the metadata ${JSON.stringify(line).slice(0, 40)}`, () => {
      assert.throws(() => metadataIn(line), { message })
    })
  }

  it('throws with the line number if an unquoted key contains #', () => {
    const text = Buffer.from(`curve\n    public-key = ${KEY.slice(0, -1)}#\n`)
    assert.throws(() => parseCertificate(text), {
      message: 'line 2 has a public-key that is not 40 characters of Z85 in quotes',
    })
  })

  it('either agrees with CZMQ or throws, for fuzzed input', async () => {
    const { stdout, stderr, code } = await runCode(DIFFERENTIAL_PROGRAM)
    assert.equal(code, 0, stderr)
    const { same, refused: strict, different } = JSON.parse(stdout.slice(stdout.lastIndexOf('{')))
    assert.equal(different, 0, stderr)
    assert.ok(same > (ROUNDS * 14) / 15 && strict > ROUNDS / 150 && strict < ROUNDS / 15, stdout.slice(-100))
  })
})

const ROUNDS = chooseRounds(300, 3000)
/** A program that damages a CZMQ file, and reads it with both parsers. CZMQ prints its errors to stdout. */
const DIFFERENTIAL_PROGRAM = `
import { readFileSync, writeFileSync } from 'node:fs'
import { temporaryFolder } from '$test/helpers/folder.ts'
import { readCertificate } from '$src/certificates/file.ts'
import { C } from '$src/raw/index.ts'
import { readContent } from '$src/zcert/content.ts'
import { Random } from '$test/helpers/random.ts'

const random = new Random(7)
const BITS = ['    ', '\\n', '"', "'", '#', '=', ' = ', '\\t', '\\r', '\\r\\n', ' ', '/', 'metadata', 'curve', 'public-key',
  '\\0', 'name', '        ', 'a', '\\xff', '\\x0b', '\\xc3\\xa9', '%', '!']
const folder = temporaryFolder()
const cert = C.zcert_new()
for (const [name, value] of [['name', "Joe's"], ['a/b', 'x # y'], ['c', '100 %']]) C.zcert_set_meta(cert, name, '%s', value)
C.zcert_save_public(cert, folder + '/good')
C.zcert_destroy([cert])
const good = readFileSync(folder + '/good')
const start = good.indexOf('metadata')

function damaged() {
  let bad = good
  for (let count = random.below(4); count >= 0; count--) {
    const at = start - 20 + random.below(bad.length - start + 20)
    const gone = random.below(3) === 0 ? random.below(12) : random.below(2)
    bad = Buffer.concat([bad.subarray(0, at), Buffer.from(BITS[random.below(BITS.length)], 'latin1'), bad.subarray(at + gone)])
  }
  return bad
}
function ours() {
  try { return readCertificate(folder + '/bad') } catch (error) { if (error.code !== 'EBADMSG') throw error; return null }
}
function theirs() {
  const found = C.zcert_load(folder + '/bad')
  if (!found) return null
  const content = readContent(found)
  C.zcert_destroy([found])
  return content
}
const text = (content) => content && JSON.stringify([content.publicKey, [...content.metadata].sort()])
const counts = { same: 0, refused: 0, different: 0 }
for (let round = 0; round < ${ROUNDS}; round++) {
  const bad = damaged()
  writeFileSync(folder + '/bad', bad)
  const [mine, other] = [text(ours()), text(theirs())]
  const outcome = mine === other ? 'same' : mine === null ? 'refused' : 'different'
  counts[outcome]++
  if (outcome === 'different') console.error(mine, other, JSON.stringify(bad.toString('latin1')))
}
C.fflush(null)
console.log(JSON.stringify(counts))
`
