import assert from 'node:assert/strict'
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { unpackSources } from '../../scripts/prebuild/sources.mjs'
import { thisMachine } from '../../scripts/setup/machine.mjs'
import { freshFolder } from '../helpers/folder.ts'
import { describeIf } from '../helpers/skip.ts'

describeIf('apt', existsSync('/usr/lib/apt/apt-helper'))('the sources of the libraries', () => {
  const folder = freshFolder()

  function write(path: string, text: string): void {
    mkdirSync(dirname(join(folder(), path)), { recursive: true })
    writeFileSync(join(folder(), path), text)
  }

  it("are requested from Debian's main archive before its snapshot archive", () => {
    const packages = { lib: { folder: 'pool', files: { 'lib.dsc': '0'.repeat(64) } } }
    write(
      'packages/native/sources.json',
      JSON.stringify({ archives: [`copy:${folder()}/snapshot`], packages }),
    )
    // Without a PATH, apt's own repositories are not found
    const machine = { ...thisMachine(), project: folder(), root: folder(), env: { PATH: '' }, say: () => {} }
    assert.throws(() => unpackSources(machine, folder()), /snapshot\/pool\/lib\.dsc.*Add a Debian mirror/s)
    write('usr/share/python-apt/templates/Debian.info', `Suite: sid\nBaseURI: copy:${folder()}/debian/\n`)
    assert.throws(() => unpackSources(machine, folder()), /debian\/pool\/lib\.dsc.*snapshot\/pool\/lib\.dsc/s)
  })
})
