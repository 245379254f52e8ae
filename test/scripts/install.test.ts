import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { warnOfOtherNativePackages } from '../../scripts/release/install.mjs'
import { anchorsOf, pageText } from '../docs/blocks.ts'
import { freshFolder } from '../helpers/folder.ts'

describe('the installer, in a project with the native package of another platform', () => {
  const folder = freshFolder()

  it('warns of that package, and names the section of the guide that builds it', () => {
    const optionalDependencies = {
      '@czmq/native-linux-x64': 'file:czmq-tarballs/linux.tgz',
      '@czmq/native-win32-x64': 'file:czmq-tarballs/windows.tgz',
    }
    writeFileSync(join(folder(), 'package.json'), JSON.stringify({ optionalDependencies }))
    const messages: string[] = []
    const machine = { project: folder(), say: (text: string) => void messages.push(text) }
    warnOfOtherNativePackages(machine, [{ name: '@czmq/native-linux-x64' }])

    const [warning = '', ...others] = messages
    assert.deepEqual(others, [])
    assert.match(warning, /^Warning: @czmq\/native-win32-x64 was not updated\..* build it again/)
    const [, page = '', anchor = ''] = /docs\/guide\/(\S+)#(\S+)$/.exec(warning) ?? assert.fail(warning)
    assert.ok(anchorsOf(pageText(page)).includes(anchor), anchor)
  })
})
