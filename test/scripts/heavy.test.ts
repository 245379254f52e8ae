import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { listTestFiles } from '../../scripts/test/files.mjs'
import { listHeavyTests, listLightTests, readHeavyList } from '../../scripts/test/selections.mjs'

describe('the heavy test files', () => {
  it('are listed once, in order, and exist as quick files', () => {
    const [listed, quick] = [readHeavyList(), listTestFiles('quick')]
    assert.deepEqual(listed, quick.filter((file) => listed.some((each) => each === file)).sort())
  })

  it('run in CI, with all files that npm test omits or shortens', () => {
    const [light, heavy] = [listLightTests(), listHeavyTests()]
    assert.deepEqual(new Set([...light, ...heavy]), new Set(listTestFiles('quick')))
    assert.ok([light, heavy].every((files) => files.includes('test/zconfig/file.test.ts')))
    assert.match(readFileSync('.ci/run', 'utf8'), /^count test_readme_commands$.*^ +suite heavy$/ms)
  })

  it("leave the README's programs, the main job and all four packages to npm test", () => {
    const light = listLightTests()
    for (const name of ['readme', 'pipeline'])
      assert.ok(light.includes(`test/examples/${name}.test.ts`), name)
    for (const folder of ['test/sockets', 'packages/remote', 'packages/engine', 'packages/device'])
      assert.ok(light.filter((file) => file.startsWith(folder)).length > 20, folder)
  })
})
