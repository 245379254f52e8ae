import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

const PACKAGES = join(import.meta.dirname, '../../packages')

for (const name of ['remote', 'engine', 'device'])
  describe(`the bundle of @czmq/${name}`, () => {
    it('keeps the name of each exported class', async () => {
      const manifest = JSON.parse(readFileSync(join(PACKAGES, name, 'package.json'), 'utf8'))
      const entries = Object.keys(manifest.exports).filter((each) => !each.endsWith('.json'))
      const modules = await Promise.all(entries.map((each) => import(`@czmq/${name}${each.slice(1)}`)))
      const classes = modules
        .flatMap((each) => Object.entries<{ name: string }>(each))
        .filter(([, value]) => typeof value === 'function' && String(value).startsWith('class'))
      assert.ok(classes.length > 5)
      assert.deepEqual(
        classes.map(([, value]) => value.name),
        classes.map(([exported]) => exported),
      )
    })

    it('has a source map for each file', () => {
      const files = readdirSync(join(PACKAGES, name, 'dist/bundle'))
      const scripts = files.filter((file) => file.endsWith('.js'))
      assert.deepEqual(files.sort(), scripts.flatMap((file) => [file, `${file}.map`]).sort())
    })
  })
