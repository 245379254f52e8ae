import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, renameSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { directoryFingerprint, readCertificates } from '../../src/certificates/directory.ts'
import { freshFolder } from '../helpers/folder.ts'
import { itWithC } from '../helpers/tools.ts'
import { lookupInC, saveInC } from '../zcert/peer.ts'

const KEY_A = 'rq:rM>}U?@Lns47E1%kR.o@n%FcmmsL/@{H8]yf7'
const KEY_B = 'Yne@$w-vo<fVvi]a<NY6T1ed:M$fCG*[IaLV{hID'

function formatCertificate(key: string, metadata: Record<string, string> = {}): string {
  const lines = Object.entries(metadata).map(([name, value]) => `    ${name} = "${value}"\n`)
  return `metadata\n${lines.join('')}curve\n    public-key = "${key}"\n`
}

describe('a directory of certificates', () => {
  const folder = freshFolder()
  const put = (name: string, content: string) => writeFileSync(join(folder(), name), content)
  const read = () => {
    const skipped: string[] = []
    const found = readCertificates(folder(), (path, error) => {
      skipped.push(`${path.slice(folder().length + 1)}: ${(error as { code?: string }).code}`)
    })
    return { keys: [...found.keys()], found, skipped }
  }

  it('is empty if it does not exist', () => {
    rmSync(folder(), { recursive: true })
    assert.deepEqual(read(), { keys: [], found: new Map(), skipped: [] })
  })

  itWithC('contains the certificates saved by C, with their metadata', () => {
    const joe = saveInC(join(folder(), 'joe.txt'), { name: 'Joe', 'x/y': "it's 100 % #1" })
    const eve = saveInC(join(folder(), 'eve'))
    const { found, skipped } = read()
    assert.deepEqual(skipped, [])
    assert.deepEqual(new Set(found.keys()), new Set([joe.publicKey, eve.publicKey]))
    assert.deepEqual(Object.fromEntries(found.get(joe.publicKey)?.metadata ?? []), joe.metadata)
    assert.equal(found.get(eve.publicKey)?.metadata.size, 0)
    assert.deepEqual(lookupInC(folder(), joe.publicKey).metadata, joe.metadata)
  })

  it('includes subdirectories, but no hidden or secret files', () => {
    mkdirSync(join(folder(), 'sub/deeper'), { recursive: true })
    mkdirSync(join(folder(), '.hidden'))
    put('sub/deeper/a', formatCertificate(KEY_A))
    put('.b', formatCertificate(KEY_B))
    put('.hidden/b', formatCertificate(KEY_B))
    put('b_secret', formatCertificate(KEY_B))
    assert.deepEqual(read().keys, [KEY_A])
  })

  it('skips backups, but not names that only resemble them', () => {
    for (const suffix of ['~', '.bak', '.old', '.orig']) {
      put(`b${suffix}`, formatCertificate(KEY_B))
      mkdirSync(join(folder(), `sub${suffix}`))
      put(`sub${suffix}/b`, formatCertificate(KEY_B))
    }
    assert.deepEqual(read(), { keys: [], found: new Map(), skipped: [] })

    put('db.old.example.com', formatCertificate(KEY_A))
    put('harold', formatCertificate(KEY_B))
    assert.deepEqual(read().keys, [KEY_A, KEY_B])
  })

  it('skips files and subdirectories that are named as revoked', () => {
    mkdirSync(join(folder(), 'files'))
    for (const name of ['revoked', 'disabled', 'Revoked.REVOKED', '2026.Disabled']) {
      put(`files/${name}`, formatCertificate(KEY_B))
      mkdirSync(join(folder(), name))
      put(`${name}/b`, formatCertificate(KEY_B))
    }
    assert.deepEqual(read(), { keys: [], found: new Map(), skipped: [] })
  })

  for (const path of ['old/a', 'bak/a', 'unrevoked/a', 'disabled-users/a', 'revoked.example.com/a'])
    it(`reads ${path}`, () => {
      mkdirSync(join(folder(), dirname(path)))
      put(path, formatCertificate(KEY_A))
      assert.deepEqual(read().keys, [KEY_A])
    })

  it('follows links to files, but not to directories, which can form loops', () => {
    const elsewhere = join(folder(), '.data')
    mkdirSync(elsewhere)
    put('.data/a', formatCertificate(KEY_A))
    symlinkSync('.data/a', join(folder(), 'a'))
    symlinkSync('.', join(folder(), 'loop'))
    symlinkSync('nowhere', join(folder(), 'broken'))
    assert.deepEqual(read().keys, [KEY_A])
    assert.deepEqual(read().skipped, ['loop: EISDIR'])
  })

  itWithC('uses the first of two files with the same key, whereas CZMQ aborts', () => {
    put('b', formatCertificate(KEY_A, { from: 'b' }))
    put('a', formatCertificate(KEY_A, { from: 'a' }))
    assert.equal(read().found.get(KEY_A)?.metadata.get('from'), 'a')
    assert.throws(() => lookupInC(folder(), KEY_A), { signal: 'SIGABRT' })
  })

  it('skips and reports files that are not certificates', () => {
    put('empty', '')
    put('short', formatCertificate(KEY_A.slice(1)))
    put('no-z85', formatCertificate('~'.repeat(40)))
    put('beyond-32-bits', formatCertificate('#'.repeat(40)))
    put('zero', formatCertificate('0'.repeat(40)))
    put('broken', `${formatCertificate(KEY_A)}   three spaces\n`)
    put('long', formatCertificate(KEY_A, { long: 'x'.repeat(513) }))
    put('large', `${formatCertificate(KEY_A)}${'# '.repeat(40_000)}`)
    put('good', formatCertificate(KEY_B))
    execFileSync('mkfifo', [join(folder(), 'pipe')])
    const { keys, skipped } = read()
    assert.deepEqual(keys, [KEY_B])
    const bad = ['beyond-32-bits', 'broken', 'empty', 'long', 'no-z85', 'short', 'zero']
    assert.deepEqual(
      skipped.sort(),
      [...bad.map((each) => `${each}: EBADMSG`), 'large: EFBIG', 'pipe: EINVAL'].sort(),
    )
  })

  it('reports ENOTDIR if its path is a file', () => {
    put('file', 'x')
    const codes: unknown[] = []
    readCertificates(join(folder(), 'file'), (_, error) => codes.push((error as { code?: string }).code))
    assert.deepEqual(codes, ['ENOTDIR'])
  })

  it('gets a new fingerprint when a file is added, changed or removed', () => {
    const states = new Set<string>()
    const step = (change: () => void) => {
      change()
      states.add(directoryFingerprint(folder()))
    }
    step(() => {})
    step(() => put('a', formatCertificate(KEY_A)))
    step(() => put('a', formatCertificate(KEY_B)))
    step(() => put('a', formatCertificate(KEY_A)))
    step(() => renameSync(join(folder(), 'a'), join(folder(), 'b')))
    step(() => rmSync(join(folder(), 'b')))
    assert.equal(states.size, 5)
  })

  it('keeps its fingerprint when nothing changes', async () => {
    put('a', formatCertificate(KEY_A))
    utimesSync(join(folder(), 'a'), 1, 1)
    const deadline = Date.now() + 60_000
    let before = ''
    while (before !== directoryFingerprint(folder()) && Date.now() < deadline) {
      before = directoryFingerprint(folder())
      await new Promise((resolve) => setImmediate(resolve))
    }
    assert.equal(before, directoryFingerprint(folder()))
  })
})
