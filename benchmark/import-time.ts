import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { baseEntry } from './contestants.ts'
import { BUILD_FOLDER, formatTable, measureMedians } from './measure.ts'
import { DEFAULT_LIBRARY_ENV, NATIVE_FOLDER, nativeFile } from './native-package.ts'

const PROJECT = join(import.meta.dirname, '..')
const BARE_NODE_TITLE = '`node` with an empty module'

type Measurements = Record<string, () => number>

let programs = 0

/**
 * Returns a function that runs `code` and returns its output. The code is written to a file, because `--eval`
 * preloads some of Node's modules.
 */
function createRunner(code: string, folder: string, extension: string): () => Buffer {
  const file = join(folder, `start-${programs++}.${extension}`)
  mkdirSync(folder, { recursive: true })
  writeFileSync(file, code)
  // Node would read the extra certificates at start-up, which only adds noise
  const env = { ...process.env, ...DEFAULT_LIBRARY_ENV, NODE_EXTRA_CA_CERTS: undefined }
  return () => execFileSync(process.execPath, [file], { env })
}

/** Returns a function that measures the run time of a process in milliseconds. */
export function processTime(code: string, folder = BUILD_FOLDER, extension = 'mjs'): () => number {
  const run = createRunner(code, folder, extension)
  return () => {
    const start = performance.now()
    run()
    return performance.now() - start
  }
}

/**
 * Creates a project with czmq and its native package, laid out as npm installs them. Returns null unless `npm
 * run build:prebuilt` has run.
 */
function createInstalledProject(): string | null {
  if (!nativeFile) return null
  const folder = join(BUILD_FOLDER, 'installed')
  const copy = (from: string, to: string) =>
    cpSync(join(PROJECT, from), join(folder, 'node_modules', to), { recursive: true })
  rmSync(folder, { recursive: true, force: true })
  for (const name of ['dist', 'package.json']) copy(name, `czmq/${name}`)
  copy(`packages/${NATIVE_FOLDER}`, `@czmq/${NATIVE_FOLDER}`)
  writeFileSync(join(folder, 'package.json'), '{}')
  return folder
}

const socket = (from: string) => `import { Push } from '${from}'; new Push()`
const namespace = (from: string) =>
  `import { zctx, zmq, zsocket } from '${from}'; zsocket.new(zctx.new(), zmq.PUSH)`

/**
 * Returns a program that does only czmq's native work: it loads the same built-in modules and native files,
 * and creates a socket.
 */
function nativeOnlyProgram(file: string): string {
  const koffi = `@koromix/koffi-${process.platform}-${process.arch}/${process.platform}_${process.arch}/koffi.node`
  return `process.getBuiltinModule('node:worker_threads')
    const require = process.getBuiltinModule('node:module').createRequire(import.meta.url)
    require(${JSON.stringify(file)})
    const library = require(${JSON.stringify(join(PROJECT, 'node_modules', koffi))}).load(${JSON.stringify(file)})
    const context = library.func('void *zmq_ctx_new()')()
    library.func('int zmq_close(void *)')(library.func('void *zmq_socket(void *, int)')(context, 8))
    library.func('int zmq_ctx_term(void *)')(context)`
}

/**
 * Measures compilation alone: the first import exits after all modules are compiled, but before czmq runs.
 */
function compileTime(): () => number {
  writeFileSync(join(BUILD_FOLDER, 'exit.mjs'), 'process.exit()')
  return processTime("import './exit.mjs'; import 'czmq'")
}

/** Measures the start-up time that czmq adds to a program, and the first use of `socket.events`. */
export async function measureImportTime(runs: number): Promise<string> {
  const project = createInstalledProject()
  const count = runs * 7
  const tables = [
    await compareWithBareNode(count, 'process run time', importMeasurements(project)),
    await compareWithBareNode(count, 'process run time, CommonJS', requireMeasurements(project), 'cjs'),
    await measureFirstEvents(count, project ?? BUILD_FOLDER),
  ]
  return tables.join('\n\n')
}

function importMeasurements(project: string | null): Measurements {
  const base = baseEntry()
  return {
    'zeromq.js: import and a first `new Push()`': processTime(socket('zeromq')),
    ...(project && { 'czmq: the same, with the native package': processTime(socket('czmq'), project) }),
    "czmq: the same, with the system's library": processTime(socket('czmq')),
    'czmq: import alone': processTime("import 'czmq'"),
    'czmq: only finding, reading and compiling `index.js`': compileTime(),
    ...(nativeFile && {
      'czmq: only koffi, the library and a libzmq socket': processTime(nativeOnlyProgram(nativeFile)),
    }),
    'czmq: import and a first `zsocket.new`': processTime(namespace('czmq')),
    ...(base && {
      'base: import and a first `new Push()`': processTime(socket(base)),
      'base: import and a first `zsocket.new`': processTime(namespace(base)),
    }),
  }
}

function requireMeasurements(project: string | null): Measurements {
  const code = (from: string) => `const { Push } = require('${from}'); new Push()`
  return {
    'zeromq.js: `require` and a first `new Push()`': processTime(code('zeromq'), BUILD_FOLDER, 'cjs'),
    'czmq: the same': processTime(code('czmq'), project ?? BUILD_FOLDER, 'cjs'),
  }
}

/** Returns a table of process run times, with their difference from an empty module. */
export async function compareWithBareNode(
  runs: number,
  title: string,
  measurements: Measurements,
  extension = 'mjs',
): Promise<string> {
  const times = await measureMedians<string>(runs, {
    [BARE_NODE_TITLE]: processTime('', BUILD_FOLDER, extension),
    ...measurements,
  })
  const rows = Object.entries(times).map(([name, time]) => [
    name,
    time.toFixed(1),
    (time - (times[BARE_NODE_TITLE] ?? 0)).toFixed(1),
  ])
  return formatTable([title, 'milliseconds', 'over bare Node'], rows)
}

/**
 * Returns a program that runs the statement `before`, then prints how many milliseconds it takes to add the
 * first listener.
 */
const listenerProgram = (from: string, before: string) => `import { Pull, Push } from '${from}'
  const [socket, peer] = [new Push(), new Pull()]
  ${before}
  const start = performance.now()
  socket.events.on('connect', () => {})
  console.log(performance.now() - start)
  socket.close()
  peer.close()`

const SETUPS = {
  'on a new socket': '',
  'after `connect`': "await peer.bind('tcp://127.0.0.1:*'); socket.connect(peer.lastEndpoint)",
}

async function measureFirstEvents(runs: number, project: string): Promise<string> {
  const measure = (code: string, folder: string) => {
    const run = createRunner(code, folder, 'mjs')
    return () => Number(String(run()))
  }
  const rows: string[][] = []
  for (const [moment, before] of Object.entries(SETUPS)) {
    const { czmq, zeromq } = await measureMedians(runs, {
      czmq: measure(listenerProgram('czmq', before), project),
      zeromq: measure(listenerProgram('zeromq', before), BUILD_FOLDER),
    })
    rows.push([moment, czmq.toFixed(1), zeromq.toFixed(1)])
  }
  return formatTable(['the first `socket.events.on`, milliseconds', 'czmq', 'zeromq.js'], rows)
}
