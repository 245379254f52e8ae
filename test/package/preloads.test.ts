import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { runCode } from '../helpers/child.ts'
import { freshFolder } from '../helpers/folder.ts'

const PRELOAD = `if (!require('node:worker_threads').isMainThread) require('node:fs').writeSync(1, 'preloaded\\n')`
const OWN_THREADS = 'new czmq.Authenticator().close(); new czmq.Gossip().close()'

describe('the preloads of NODE_OPTIONS', () => {
  const folder = freshFolder()

  /** Runs the statements, and returns how often the preload has run in a worker thread. */
  async function countPreloads(options: (file: string) => string, statements: string): Promise<number> {
    const file = join(folder(), 'tracing agent.cjs')
    writeFileSync(file, PRELOAD)
    const program = `import * as czmq from '$src/index.ts'; const { zsock } = czmq; ${statements}`
    const { code, stdout, stderr } = await runCode(program, { env: { NODE_OPTIONS: options(file) } })
    assert.deepEqual({ code, stderr }, { code: 0, stderr: '' })
    return stdout.split('preloaded').length - 1
  }
  const withRequire = (file: string): string => `--require ${JSON.stringify(file)}`

  for (const [name, options] of Object.entries({
    '--require': withRequire,
    '-r, after an option of the whole process': (file: string) => `--title=test -r ${JSON.stringify(file)}`,
    '--import': (file: string) => `--import=${pathToFileURL(file)}`,
  }))
    it(`do not run in the threads of authenticators and gossip nodes: ${name}`, async () =>
      assert.equal(await countPreloads(options, OWN_THREADS), 0))

  it("run in an actor's thread", async () => {
    const actor = 'czmq.zactor.destroy(czmq.zactor.new((pipe) => zsock.signal(pipe, 0)))'
    assert.equal(await countPreloads(withRequire, actor), 1)
  })

  it("run in all threads with Yarn's Plug'n'Play", async () =>
    assert.equal(await countPreloads(withRequire, `process.versions.pnp = '3'; ${OWN_THREADS}`), 2))
})
