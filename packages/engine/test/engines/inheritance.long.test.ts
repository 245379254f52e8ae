import { deepEqual, equal } from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, realpathSync, rmdirSync, writeFileSync } from 'node:fs'
import { temporaryFolder } from '../../../../test/helpers/folder.ts'
import { Engines } from '../../src/index.ts'

describe("an engine's folder and environment", () => {
  const original = process.cwd()
  const look = () => [process.cwd(), process.env.CZMQ_TEST_FOLDER]
  function enterNewFolder(): string {
    const folder = realpathSync(temporaryFolder())
    process.chdir(folder)
    process.env.CZMQ_TEST_FOLDER = folder
    return folder
  }
  afterEach(() => {
    process.chdir(original)
    delete process.env.CZMQ_TEST_FOLDER
  })

  it('are kept by replacements and successors', async () => {
    const first = enterNewFolder()
    await using engines = await Engines.start({ count: 1, maxTasks: 1 })
    enterNewFolder()
    await engines.run(look)
    for await (const seen of engines.stream(() => Array<string>(500).fill(process.cwd()))) {
      equal(seen, first)
      deepEqual(await engines.run(look), [first, first])
      break
    }
  })

  it('may differ from those of a program that has a --config-file', () => {
    enterNewFolder()
    mkdirSync('data')
    writeFileSync('own.json', '{ "nodeOptions": { "stack-trace-limit": 20 } }')
    writeFileSync(
      'main.mjs',
      `import { Engines } from '${new URL('../../dist/index.js', import.meta.url)}'
      await using engines = await Engines.start({ count: 1, cwd: 'data' })
      console.log(await engines.run(() => 'ready'))`,
    )
    const args = ['--config-file=own.json', 'main.mjs']
    equal(execFileSync(process.execPath, args, { encoding: 'utf8', stdio: 'pipe' }), 'ready\n')
  })

  it('are read again by restart(), and the folder also if it was deleted', async () => {
    await using engines = await Engines.start({ count: 1 })
    const second = enterNewFolder()
    await engines.at(0)?.restart()
    deepEqual(await engines.run(look), [second, second])
    const third = enterNewFolder()
    rmdirSync(second)
    await engines.run(() => process.exit(1)).catch(() => {})
    deepEqual(await engines.run(look), [third, second])
  })
})
