import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { copyFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { ownLibraryFile } from '../../../scripts/compile/native.mjs'
import { thisMachine } from '../../../scripts/setup/machine.mjs'
import { type RunOptions, runCode } from '../../helpers/child.ts'
import { describeWith } from '../../helpers/describe-with.ts'
import { temporaryFolder } from '../../helpers/folder.ts'
import { skipUnlessLinux } from '../../helpers/linux.ts'
import { hasCompiler } from '../../helpers/tools.ts'

const OWN_LIBRARY = ownLibraryFile(thisMachine())
const PACKAGE = `@czmq/native-${process.platform}-${process.arch}`
const MUSL_ARCHITECTURE = process.arch === 'arm64' ? 'aarch64' : 'x86_64'
const REPORT_PROGRAM = `import { library, Pair } from '$src/index.ts'
  const [one, other] = [new Pair(), new Pair()]
  await one.bind('inproc://a')
  other.connect('inproc://a')
  await other.send('arrived')
  console.log(String(await one.receive()), library.origin, library.path, library.addon?.origin, library.addon?.path)`
const FAILING_PROGRAM = `import { C } from '$src/raw/index.ts'
  try { C.zsys_init() } catch (error) { console.log(error.code, error.message) }`

let folder = ''

/** Installs a native package into `modules`, with a copy of `binary`. */
function install(modules: string, binary: string): string {
  const place = join(folder, modules, PACKAGE)
  mkdirSync(place, { recursive: true })
  copyFileSync(binary, join(place, 'czmq.node'))
  writeFileSync(join(place, 'package.json'), JSON.stringify({ name: PACKAGE, main: './czmq.node' }))
  return join(place, 'czmq.node')
}

/** Compiles a library with these functions, which all return 0. */
function libraryWith(name: string, functions: string[], ...options: string[]): string {
  const [source, file] = [join(folder, `${name}.c`), join(folder, `${name}.so`)]
  writeFileSync(source, functions.map((each) => `int ${each} (void) { return 0; }\n`).join(''))
  execFileSync('cc', ['-shared', '-fPIC', '-o', file, source, ...options])
  return file
}

async function print(code: string, env: Record<string, string>, options: RunOptions = {}): Promise<string> {
  const { CZMQ_LIBRARY: _, CZMQ_EVENT_LOOP: __, ...own } = process.env
  const {
    code: status,
    signal,
    stdout,
    stderr,
  } = await runCode(code, { ...options, env: { ...own, CZMQ_LIBRARY: '', ...env } })
  assert.deepEqual({ status, signal, stderr }, { status: 0, signal: null, stderr: '' })
  return stdout
}

async function failure(path: string): Promise<string> {
  const text = await print(FAILING_PROGRAM, { CZMQ_LIBRARY: path })
  assert.match(text, /^ERR_CZMQ_LIBRARY /)
  return text
}

describeWith("czmq's own library", existsSync(OWN_LIBRARY), 'the native package', () => {
  let file = ''

  before(function () {
    skipUnlessLinux(this)
    folder = temporaryFolder()
    file = install('good', OWN_LIBRARY)
  })

  it('is searched first for the library and the addon', async () => {
    const text = await print(REPORT_PROGRAM, { NODE_PATH: join(folder, 'good') })
    assert.equal(text, `arrived package ${file} package ${file}\n`)
  })

  it('provides the addon for the library that CZMQ_LIBRARY names', async () => {
    const env = { NODE_PATH: join(folder, 'good'), CZMQ_LIBRARY: OWN_LIBRARY }
    assert.equal(await print(REPORT_PROGRAM, env), `arrived CZMQ_LIBRARY ${OWN_LIBRARY} package ${file}\n`)
  })

  it('is replaced by the library that setup has built if it is missing or damaged', async () => {
    writeFileSync(install('damaged', OWN_LIBRARY), 'this is no library')
    for (const modules of ['missing', 'damaged']) {
      const text = await print(REPORT_PROGRAM, { NODE_PATH: join(folder, modules) })
      assert.ok(text.startsWith(`arrived package ${OWN_LIBRARY} build `), text)
    }
  })

  it('has its addon ignored if the interface version differs', async () => {
    const link = ['-Wl,--no-as-needed', OWN_LIBRARY, `-Wl,-rpath,${dirname(OWN_LIBRARY)}`]
    install('other', libraryWith('other', ['napi_register_module_v1'], ...link))
    const withBuild = { NODE_PATH: join(folder, 'other') }
    assert.match(await print(REPORT_PROGRAM, withBuild), /^arrived package .* build /)

    const withoutBuild = { ...withBuild, CZMQ_LIBRARY: '', CZMQ_PREBUILD: folder, CZMQ_EVENT_LOOP: undefined }
    const { stdout, stderr } = await runCode(REPORT_PROGRAM, { env: { ...process.env, ...withoutBuild } })
    assert.match(stdout, /^arrived .* undefined undefined\n/)
    assert.match(stderr, /\[CZMQ_LIBRARY\].*built for another version of czmq/)
  })
})

describeWith('a C compiler', hasCompiler(), 'the error for a library that cannot be loaded', () => {
  before(function () {
    skipUnlessLinux(this)
    folder = temporaryFolder()
  })

  it('says that a file is for another architecture', async () => {
    const other = join(folder, 'other.so')
    const header = Buffer.from('7f454c46020101000000000000000000'.padEnd(128, '0'), 'hex')
    header.writeUInt16LE(process.arch === 's390x' ? 62 : 22, 18)
    writeFileSync(other, header)
    const [mine, its] = [process.arch, process.arch === 's390x' ? 'x64' : 's390x']
    assert.ok((await failure(other)).includes(`${other}: it is for ${its}, and this Node is for ${mine}\n`))
  })

  it('says that CZMQ is too old', async () => {
    const old = libraryWith('two', ['zctx_new', 'zmq_version'])
    assert.match(await failure(old), /two\.so: it is CZMQ 2 or 3, which is too old; CZMQ 4 is needed\n/)
  })

  it('says that libzmq is too old', async () => {
    const old = libraryWith('zmq', ['zsys_init', 'zmq_version'])
    assert.match(await failure(old), /zmq\.so: its libzmq is too old; 4\.1 or later is needed\n/)
  })

  it('says that the functions of libzmq are missing', async () => {
    const bare = libraryWith('bare', ['zsys_init'])
    assert.match(await failure(bare), /bare\.so: it does not export the functions of libzmq\n/)
  })

  it('names the install command and the native package for musl', async () => {
    const musl = `import fs from 'node:fs'
      import { syncBuiltinESMExports } from 'node:module'
      const { existsSync, readFileSync } = fs
      fs.existsSync = (path) => String(path).startsWith('/lib/ld-musl-') || existsSync(path)
      fs.realpathSync = Object.assign((path) => path, fs.realpathSync)
      fs.readFileSync = (path, ...rest) =>
        path === '/proc/self/maps' ? \`7f00 r-xp /lib/ld-musl-${MUSL_ARCHITECTURE}.so.1\\n\` : readFileSync(path, ...rest)
      syncBuiltinESMExports()
      console.log((await import('$src/raw/library/platform-package.ts')).packageName)
      const { C } = await import('$src/raw/index.ts')
      try { C.zsys_init() } catch (error) { console.log(error.message) }`
    const text = await print(musl, { CZMQ_LIBRARY: '/absent.so' })
    assert.match(text, new RegExp(`^${PACKAGE}-musl\\n`))
    assert.match(text, /install the system's: apk add czmq /)
    assert.doesNotMatch(text, /apt-get/)
  })

  it("says that the package is not installed, and does not try the system's library", async () => {
    const hidden = `import koffi from 'koffi'
      const { load } = koffi
      koffi.load = (path, ...rest) => {
        if (path !== null) throw new Error('hidden')
        const libc = load(path, ...rest)
        return new Proxy(libc, { get: (target, name) => name === 'func' ? () => () => null : target[name] })
      }
      const { C } = await import('$src/raw/index.ts')
      try { C.zsys_init() } catch (error) { console.log(error.message) }`
    const text = await print(hidden, { NODE_PATH: '' })
    assert.ok(text.includes(`\n  ${PACKAGE}: not installed\n`), text)
    assert.doesNotMatch(text, /libczmq\.so/)
    assert.match(text, /set CZMQ_LIBRARY=system/)
    assert.match(text, /"Packaging for other platforms" in .*bundling\.md/)
  })
})
