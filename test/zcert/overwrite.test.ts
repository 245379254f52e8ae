import assert from 'node:assert/strict'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Certificate, zcert } from '../../src/index.ts'
import { freshFolder } from '../helpers/folder.ts'

describe('saving a certificate with overwrite: false', () => {
  const folder = freshFolder()
  const pathOf = (name: string) => join(folder(), name)

  for (const name of ['save', 'savePublic', 'saveSecret'] as const) {
    const files = name === 'save' ? ['key', 'key_secret'] : ['key']

    it(`zcert.${name} creates its files, which overwrite: true replaces`, () => {
      for (const overwrite of [false, true, undefined]) {
        using certificate = zcert.new()
        zcert[name](certificate, pathOf('key'), { overwrite })
        using loaded = zcert.load(pathOf('key'))
        assert.equal(zcert.publicTxt(loaded), zcert.publicTxt(certificate))
        assert.deepEqual(readdirSync(folder()), files)
      }
    })

    for (const existing of files)
      it(`zcert.${name} throws EEXIST and changes nothing if ${existing} exists`, () => {
        using certificate = zcert.new()
        writeFileSync(pathOf(existing), 'old')
        assert.throws(() => zcert[name](certificate, pathOf('key'), { overwrite: false }), {
          code: 'EEXIST',
          message: new RegExp(`${existing}'`),
        })
        assert.deepEqual(readdirSync(folder()), [existing])
        assert.equal(readFileSync(pathOf(existing), 'utf8'), 'old')
      })
  }

  it('keeps both files of the one concurrent save that succeeds', async () => {
    const certificates = Array.from({ length: 8 }, () => Certificate.generate())
    const saves = certificates.map((each) => each.save(pathOf('key'), { overwrite: false }))
    const results = await Promise.allSettled(saves)
    const saved = certificates.filter((_, index) => results[index]?.status === 'fulfilled')
    assert.deepEqual(saved, [await Certificate.load(pathOf('key'))])
    assert.deepEqual(readdirSync(folder()), ['key', 'key_secret'])
  })
})
