import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { baseEntry } from './contestants.ts'
import { compareJobs, mapValues, type Sample } from './method/compare.ts'
import { NATIVE_FOLDER, nativeFile, SYSTEM_LIBRARY_ENV, usesNativePackage } from './method/library.ts'
import { BUILD_FOLDER } from './method/programs.ts'
import { listContestants, tabulate } from './method/tables.ts'

const PROJECT = join(import.meta.dirname, '..')
const BARE_NODE_TITLE = '`node` with an empty module'
/** The number of processes per run, because a single start is short. */
const REPEATS = 7

type Measurements = Record<string, () => Sample>

/** Where and how a program runs. */
interface Placement {
  folder?: string
  extension?: string
  env?: Record<string, string>
}

const SYSTEM: Placement = { env: SYSTEM_LIBRARY_ENV }

let programs = 0

/**
 * Returns a function that runs `code` and returns its output. The code is written to a file, because `--eval`
 * preloads some of Node's modules.
 */
function writeProgram(code: string, placement: Placement): () => Buffer {
  const { folder = BUILD_FOLDER, extension = 'mjs' } = placement
  const file = join(folder, `start-${programs++}.${extension}`)
  mkdirSync(folder, { recursive: true })
  writeFileSync(file, code)
  // Node would read the extra certificates at start-up, which only adds noise
  const env = { ...process.env, ...placement.env, NODE_EXTRA_CA_CERTS: undefined }
  return () => execFileSync(process.execPath, [file], { env })
}

/** Returns a function that measures the run time of a process in milliseconds. */
export function processTime(code: string, placement: Placement = {}): () => Sample {
  const run = writeProgram(code, placement)
  return () => {
    const start = performance.now()
    run()
    return { time: performance.now() - start }
  }
}

/**
 * Creates a project with czmq and its native package, laid out as npm installs them. Without the native
 * package, programs run in this checkout.
 */
function createInstalledProject(): Placement {
  if (!usesNativePackage()) return {}
  const folder = join(BUILD_FOLDER, 'installed')
  const copy = (from: string, to: string) =>
    cpSync(join(PROJECT, from), join(folder, 'node_modules', to), { recursive: true })
  rmSync(folder, { recursive: true, force: true })
  for (const name of ['dist', 'package.json']) copy(name, `czmq/${name}`)
  copy(`packages/${NATIVE_FOLDER}`, `@czmq/${NATIVE_FOLDER}`)
  writeFileSync(join(folder, 'package.json'), '{}')
  return { folder, env: { CZMQ_LIBRARY: '' } }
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
function compileTime(): () => Sample {
  writeFileSync(join(BUILD_FOLDER, 'exit.mjs'), 'process.exit()')
  return processTime("import './exit.mjs'; import 'czmq'")
}

/** Measures the start-up time that czmq adds to a program. */
export function measureImportTime(): Promise<string> {
  const [project, base] = [createInstalledProject(), baseEntry()]
  const required = (from: string) => `const { Push } = require('${from}'); new Push()`
  return compareWithBareNode({
    'zeromq.js: import and a first `new Push()`': processTime(socket('zeromq')),
    'czmq: the same': processTime(socket('czmq'), project),
    "czmq: the same, with the system's library": processTime(socket('czmq'), SYSTEM),
    ...(base && { "base: the same, with the system's library": processTime(socket(base), SYSTEM) }),
    'zeromq.js: `require` and a first `new Push()`': processTime(required('zeromq'), { extension: 'cjs' }),
    'czmq: `require` and a first `new Push()`': processTime(required('czmq'), {
      ...project,
      extension: 'cjs',
    }),
  })
}

/** Measures the parts of the start-up time, and the first use of `socket.events`. */
export async function measureImportParts(): Promise<string> {
  const project = createInstalledProject()
  const parts = await compareWithBareNode({
    'import alone': processTime("import 'czmq'", project),
    'only finding, reading and compiling `index.js`': compileTime(),
    ...(nativeFile && {
      'only koffi, the library and a libzmq socket': processTime(nativeOnlyProgram(nativeFile)),
    }),
    'import and a first `zsocket.new`': processTime(namespace('czmq'), project),
  })
  return `${parts}\n\n${await measureFirstEvents(project)}`
}

/** Returns a table of process run times, with their difference from an empty module. */
export async function compareWithBareNode(measurements: Measurements): Promise<string> {
  const results = await compareJobs({ [BARE_NODE_TITLE]: processTime(''), ...measurements }, REPEATS)
  const addDifference = ({ time = Number.NaN }: Sample, run: number) => ({
    time,
    added: time - (results[BARE_NODE_TITLE]?.[run]?.time ?? Number.NaN),
  })
  return listContestants(
    { title: 'process run time', columns: { time: 'milliseconds', added: 'over bare Node' } },
    mapValues(results, (samples) => samples.map(addDifference)),
  )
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

function measureFirstEvents(project: Placement): Promise<string> {
  const layout = { title: 'the first `socket.events.on`, milliseconds', key: 'time', peers: ['zeromq.js'] }
  return tabulate(layout, SETUPS, (before) => {
    const all = {
      czmq: writeProgram(listenerProgram('czmq', before), project),
      'zeromq.js': writeProgram(listenerProgram('zeromq', before), {}),
    }
    return compareJobs(
      mapValues(all, (run) => () => ({ time: Number(String(run())) })),
      REPEATS,
    )
  })
}
