import { deepEqual, match } from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { buildSync } from 'esbuild'

const PROGRAM = `const { Engines } = require('@czmq/engine')
Engines.start({ count: 2 }).then(async (engines) => {
  const squares = engines.map((value) => value ** 2, [1, 2, 3])
  console.log(...(await squares.toArray()))
  await engines.close()
})`

const BUNDLED_PROGRAM = `import { Engines } from '@czmq/engine'
Engines.start({ count: 1 }).catch((error) => console.log(error.message))`

describe('the built package', () => {
  it('runs functions on engines from a CommonJS program, which then exits', () => {
    const args = ['--input-type=commonjs', '--eval', PROGRAM]
    const { status, stdout, stderr } = spawnSync(process.execPath, args, {
      cwd: import.meta.dirname,
      encoding: 'utf8',
      timeout: 60_000,
    })
    deepEqual([status, stdout, stderr], [0, '1 4 9\n', ''])
  })

  it('has a CLI that exits quietly if its stdout pipe is closed', async () => {
    const child = spawn(process.execPath, [join(import.meta.dirname, '../dist/cli/main.js'), '--help'])
    child.stdout.destroy()
    deepEqual(await Promise.all([text(child.stderr), once(child, 'exit')]), ['', [0, null]])
  })

  // Every system rejects this URL, as Windows rejects one that webpack has written on Linux
  const foreignUrl = { 'import.meta.url': '"file:///encoded%2Fslash/index.js"' }
  for (const [kind, format, define] of [
    ['cjs', 'cjs', {}],
    ['esm', 'esm', {}],
    ['foreign', 'cjs', foreignUrl],
  ] as const)
    it(`explains in a ${kind} bundle that the package must be external`, () => {
      const bundled = buildSync({
        stdin: { contents: BUNDLED_PROGRAM, resolveDir: import.meta.dirname },
        bundle: true,
        external: ['koffi'],
        platform: 'node',
        format,
        define,
        banner: { js: kind === 'foreign' ? 'function __webpack_require__() {}' : '' },
        write: false,
        logLevel: 'silent',
      })
      const args = [`--input-type=${format === 'cjs' ? 'commonjs' : 'module'}`]
      const { stdout } = spawnSync(process.execPath, args, {
        input: bundled.outputFiles[0]?.text ?? '',
        encoding: 'utf8',
        timeout: 60_000,
      })
      match(
        stdout,
        /^The engine runtime .*node\.cjs is missing\. .* --external:@czmq\/engine\. With Next\.js, .* serverExternalPackages\n$/,
      )
    })
})
