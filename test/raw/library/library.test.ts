import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { C } from '../../../src/raw/checked.ts'
import { library } from '../../../src/raw/library/library.ts'
import { libraryFile } from '../../../src/raw/library/library-file.ts'
import { type Outcome, type RunOptions, runCode } from '../../helpers/child.ts'
import { temporaryFolder } from '../../helpers/folder.ts'
import { describeOnLinux } from '../../helpers/linux.ts'
import { itWithC } from '../../helpers/tools.ts'

const FAILING_PROGRAM = `import { C } from '$src/raw/index.ts'
  try { C.zsys_init() } catch (error) { console.log(error.code, error.message) }`
const HIDE_LIBRARIES = `import koffi from 'koffi'
  const load = koffi.load
  koffi.load = (path, ...rest) => {
    if (path !== null) throw new Error('hidden')
    const loaded = load(path, ...rest)
    return new Proxy(loaded, { get: (target, name) => name === 'func' ? () => () => null : target[name] })
  }
  const { C } = await import('$src/raw/index.ts')
  try { C.zsys_init() } catch (error) { console.log(error.code, error.message) }`

let folder = ''

async function run(code: string, options: RunOptions = {}): Promise<Outcome> {
  const { ZSYS_LOGSTREAM: _, ...env } = process.env
  return runCode(code, { ...options, env: { ...env, ...options.env } })
}

async function print(code: string, options: RunOptions = {}): Promise<string> {
  const { code: status, signal, stdout, stderr } = await run(code, options)
  assert.deepEqual({ status, signal, stderr }, { status: 0, signal: null, stderr: '' })
  return stdout
}

describeOnLinux('libczmq', () => {
  before(() => {
    folder = temporaryFolder()
  })

  it('is not loaded by the import alone', async () => {
    const mapped = `import { readFileSync } from 'node:fs'
      const isMapped = () => readFileSync('/proc/self/maps', 'utf8').includes(${JSON.stringify(libraryFile())})
      const { C } = await import('$src/raw/index.ts')
      const before = isMapped()
      C.zsys_init()
      console.log(before, isMapped())`
    assert.equal(await print(mapped), 'false true\n')
  })

  it('is loaded from the path in CZMQ_LIBRARY', async () => {
    const copy = join(folder, 'some-other-name.so')
    copyFileSync(libraryFile(), copy)
    const program = `import { readFileSync } from 'node:fs'
      import { C } from '$src/raw/index.ts'
      C.zsys_init()
      const maps = readFileSync('/proc/self/maps', 'utf8')
      console.log(maps.includes(${JSON.stringify(copy)}), /libczmq\\.so/.test(maps))`
    assert.equal(await print(program, { env: { CZMQ_LIBRARY: copy } }), 'true false\n')
  })

  it('is not searched for elsewhere if CZMQ_LIBRARY is wrong', async () => {
    const wrong = join(folder, 'absent.so')
    const text = await print(FAILING_PROGRAM, { env: { CZMQ_LIBRARY: wrong } })
    assert.match(text, /^ERR_CZMQ_LIBRARY /)
    assert.ok(text.includes(wrong))
    assert.match(text, /nothing else was tried/)
    assert.doesNotMatch(text, /libczmq\.so/)
  })

  it('is refused if the file is not a library', async () => {
    const text = join(folder, 'text.so')
    writeFileSync(text, 'this is no library')
    assert.match(
      await print(FAILING_PROGRAM, { env: { CZMQ_LIBRARY: text } }),
      /^ERR_CZMQ_LIBRARY .*\n.*text\.so/,
    )
  })

  it('is refused if the file is a different library', async () => {
    const libc = readFileSync('/proc/self/maps', 'utf8')
      .split('\n')
      .find((each) => /\/libm\.so/.test(each))
    const path = libc?.slice(libc.indexOf('/')) ?? ''
    assert.match(
      await print(FAILING_PROGRAM, { env: { CZMQ_LIBRARY: path } }),
      /^ERR_CZMQ_LIBRARY .*\n.*libm\.so/,
    )
  })

  it('is reported as missing with every path tried and the install command', async () => {
    const text = await print(HIDE_LIBRARIES, { env: { CZMQ_LIBRARY: 'system' } })
    assert.match(text, /^ERR_CZMQ_LIBRARY /)
    for (const name of ['libczmq.so.4', 'libczmq.so']) assert.ok(text.includes(`${name}: hidden`), name)
    assert.match(text, /apt-get install libczmq4/)
    assert.match(text, /CZMQ_LIBRARY/)
  })

  it('leaves no handle and no unconfigured addon behind if it is missing', async () => {
    const program = `import { liveHandles, zctx, zmq, zsocket, zstr } from '$src/index.ts'
      process.env.CZMQ_LIBRARY = '/absent.so'
      for (const _ of [1, 2]) try { zctx.new() } catch (error) { console.log(error.code, liveHandles()) }
      process.env.CZMQ_LIBRARY = ${JSON.stringify(libraryFile())}
      console.log(zstr.recvNowait(zsocket.new(zctx.new(), zmq.PULL)))`
    assert.equal(await print(program), 'ERR_CZMQ_LIBRARY 0\nERR_CZMQ_LIBRARY 0\nnull\n')
  })

  it('is searched for again after a failure', async () => {
    const program = `import { C } from '$src/raw/index.ts'
      process.env.CZMQ_LIBRARY = '/absent.so'
      try { C.zsys_init() } catch (error) { console.log(error.code) }
      process.env.CZMQ_LIBRARY = ${JSON.stringify(libraryFile())}
      console.log(typeof C.zsys_init())`
    assert.equal(await print(program), 'ERR_CZMQ_LIBRARY\nbigint\n')
  })

  itWithC('is refused if it is CZMQ 3', async () => {
    const [source, shim] = [join(folder, 'shim.c'), join(folder, 'shim.so')]
    writeFileSync(source, 'void *zctx_new (void) { return 0; }')
    execFileSync('cc', [
      '-shared',
      '-fPIC',
      '-Wl,--no-as-needed',
      '-o',
      shim,
      source,
      libraryFile(),
      `-Wl,-rpath,${dirname(libraryFile())}`,
    ])
    assert.match(
      await print(FAILING_PROGRAM, { env: { CZMQ_LIBRARY: shim } }),
      /^ERR_CZMQ_LIBRARY .*\n.*shim\.so.*CZMQ 2 or 3, which is too old; CZMQ 4 is needed/,
    )
  })

  it('does not install its own SIGINT handler', async () => {
    const program = `import { C } from '$src/raw/index.ts'
      C.zsock_destroy([C.zsock_new(8)])
      C.zsys_info('%s', 'starts what is not started yet')
      setInterval(() => {}, 1 << 30)
      console.log('ready')`
    const { code, signal, stdout } = await run(program, { onOutput: (_, child) => child.kill('SIGINT') })
    assert.deepEqual({ code, signal, stdout }, { code: null, signal: 'SIGINT', stdout: 'ready\n' })
  })

  for (const order of ['before', 'after']) {
    it(`keeps signal listeners that were installed ${order} it was loaded`, async () => {
      const listen = "process.on('SIGINT', () => { console.log('heard'); process.exit(4) })"
      const use = 'C.zsock_destroy([C.zsock_new(8)])'
      const program = `import { C } from '$src/raw/index.ts'
        ${order === 'before' ? `${listen}; ${use}` : `${use}; ${listen}`}
        setInterval(() => {}, 1 << 30)
        console.log('ready')`
      const { code, stdout } = await run(program, { onOutput: (_, child) => child.kill('SIGINT') })
      assert.deepEqual({ code, stdout: stdout.slice(0, 12) }, { code: 4, stdout: 'ready\nheard\n' })
    })
  }

  it('logs nothing by default', async () => {
    const program = `import { C } from '$src/raw/index.ts'
      C.zsys_error('%s', 'a line'); C.zsock_new(8)
      console.log(process.env.ZSYS_LOGSTREAM)`
    assert.equal(await print(program), 'undefined\n')
  })

  it('logs to the stream that ZSYS_LOGSTREAM names', async () => {
    const program = "import { C } from '$src/raw/index.ts'\nC.zsys_error('%s', 'a line')"
    const { stdout, stderr, code } = await run(program, { env: { ZSYS_LOGSTREAM: 'stderr' } })
    assert.deepEqual({ stdout, code }, { stdout: '', code: 0 })
    assert.match(stderr, /^E: .* a line\n$/)
  })

  it('logs to the stream passed to zsys_set_logstream', async () => {
    const path = join(folder, 'log')
    const program = `import { C } from '$src/raw/index.ts'
      const file = C.fopen(${JSON.stringify(path)}, 'w')
      C.zsys_set_logstream(file)
      C.zsys_error('%s', 'a line')
      C.zsys_set_logstream(null)
      C.fclose(file)`
    await print(program)
    assert.match(readFileSync(path, 'utf8'), /^E: .* a line\n$/)
  })

  it('is loaded only once', () => {
    assert.equal(library(), library())
    assert.equal(C.zsys_init(), C.zsys_init())
  })
})
