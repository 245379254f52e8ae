import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { freshFolder } from '../helpers/folder.ts'
import { filesOf } from './blocks.ts'
import { ROOT } from './files.ts'

describe('the key script of the page about CURVE with the C-style APIs', function () {
  this.timeout(60_000)
  const folder = freshFolder()

  it('keeps the secret key if it runs again', () => {
    const czmq = JSON.stringify(pathToFileURL(join(ROOT, 'dist/index.js')))
    const input = filesOf('curve-recipes.md').get('keys.js')?.replace("'czmq'", czmq) ?? ''
    const run = () =>
      spawnSync(process.execPath, ['--input-type=module'], { input, cwd: folder(), encoding: 'utf8' })
    const readSecret = () => readFileSync(join(folder(), 'service_secret'), 'utf8')

    assert.equal(run().status, 0)
    const secret = readSecret()

    assert.match(run().stderr, /EEXIST/)
    assert.equal(readSecret(), secret)
  })
})
