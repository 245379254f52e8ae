import assert from 'node:assert/strict'
import { readdirSync, realpathSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freshFolder } from '../helpers/folder.ts'
import { copyPackages, runInstalled } from './installed-copy.ts'

const NATIVE_PACKAGE = `@koromix/koffi-${process.platform}-${process.arch}`
const IMPORT = "import('czmq').catch((error) => console.log(error.code, error.message))"

/** Gives koffi's native file the exports of 3.3.1 or earlier. */
const imitateVersion = (version: string) => `const native = require('${NATIVE_PACKAGE}')
for (const name of ['sizeof', 'alignof', 'offsetof']) delete native[name]
native.version = '${version}'
const { zsock } = require('czmq')
const socket = zsock.newPull()
console.log(zsock.bind(socket, 'tcp://127.0.0.1:0') >= 0)
zsock.destroy(socket)`

describe("koffi's native package", () => {
  const folder = freshFolder()
  const inModules = (name: string) => join(realpathSync(folder()), 'node_modules', name)
  beforeEach(() => void copyPackages(inModules('')))

  function run(program: string): ReturnType<typeof runInstalled> {
    const main = join(folder(), 'main.cjs')
    writeFileSync(main, program)
    return runInstalled(main)
  }

  it('may be older than koffi', () => {
    assert.deepEqual(run(imitateVersion('3.3.1')), { status: 0, stdout: 'true\n', stderr: '' })
  })

  it("is named if only another platform's is installed, also in a deployment without koffi", () => {
    const expected = new RegExp(
      `^ERR_CZMQ_LIBRARY ${NATIVE_PACKAGE}: not installed.*"Packaging for other platforms"`,
    )
    for (const name of readdirSync(inModules('@koromix')))
      renameSync(inModules(`@koromix/${name}`), inModules(`@koromix/${name}-other`))
    assert.match(run(IMPORT).stdout, expected)
    rmSync(inModules('koffi'), { recursive: true })
    assert.match(run(IMPORT).stdout, expected)
  })

  it('is not blamed for another error of koffi', () => {
    rmSync(inModules('@koromix'), { recursive: true })
    writeFileSync(inModules('koffi/index.cjs'), '{')
    assert.match(run(IMPORT).stdout, /^undefined Unexpected end of input/)
  })
})
