// Runs the programs that a user would try after installing the packages.

import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { availableParallelism, loadavg } from 'node:os'
import { join } from 'node:path'
import { buildSync, transformSync } from 'esbuild'
import { SetupError, thisMachine } from '../../setup/machine.mjs'
import { installed, onlyCzmq } from './install.mjs'

/** @typedef {import('./isolation.mjs').World} World */
/** @typedef {import('../pack/tarballs.mjs').Tarball} Tarball */

const machine = thisMachine()
/**
 * The time limit from the start of npm install to the first message. It is scaled up on an overloaded
 * machine.
 */
const mostSeconds = 15
const isolation = `import koffi from 'koffi'
for (const name of ['libczmq.so.4', 'libzmq.so.5', 'libsodium.so.23']) {
  try {
    koffi.load(name)
    console.log(name)
  } catch {}
}
console.log(process.env.PATH.split('/').at(-1))`
const origin = `import { library } from 'czmq'
const { czmq, zmq } = library.versions
console.log(library.origin, library.addon?.origin, library.path === library.addon?.path, czmq, zmq)
console.log(process.arch, library.capabilities.draft, library.capabilities.curve)`
const draft = `import * as all from 'czmq'
import * as drafts from 'czmq/draft'
const { Client, Server } = drafts
console.log(Object.entries(drafts).every(([name, each]) => name === 'default' || all[name] === each))
const [server, client] = [new Server(), new Client()]
client.connect(await server.bind('tcp://127.0.0.1:*'))
await client.send('by a draft socket')
const [message] = await server.receive()
console.log(String(message))`
// The addon patches koffi in workers, differently on each processor. Some of these workers are terminated
// while they load it
const workers = `import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
const program = "import('czmq').then(({ zframe }) => zframe.destroy(zframe.from('a frame')))"
for (const end of ['exit', 'online', 'online', 'online']) {
  const worker = new Worker(program, { eval: true })
  await once(worker, end)
  await worker.terminate()
}
console.log('workers have ended')`

const parallel = `import { Engines } from '@czmq/engine'
const engines = await Engines.start({ count: 2 })
console.log(...(await engines.map((value) => value ** 2, [1, 2, 3]).toArray()))
await engines.close()`

// local:// needs the system's `script` command
const shell = `import { device } from '@czmq/device'
process.env.PATH += ':/usr/bin:/bin'
console.log(await device('local:///bin/sh')('echo $((6 * 7))'))`

/** Checks that `require` and `import` return the same exports. */
const required = `const names = ['czmq', '@czmq/remote', '@czmq/engine', '@czmq/device', '@czmq/device/agent']
const all = names.map((name) => require(name))
Promise.all(names.map((name) => import(name))).then((same) =>
  console.log(...same.map((each, at) => Object.keys(each).every((name) => name === 'default' || each[name] === all[at][name]))))`

/**
 * The expected output of the README's programs.
 *
 * @type {Record<string, RegExp>}
 */
const shown = {
  'push-pull/socket': /^hello\n$/,
  'push-pull/namespace': /^hello\n$/,
  'push-pull/raw': /^hello\n$/,
  'sockets/curve': /^hello\n$/,
}

/**
 * Returns the name, source and expected output of each test program, including those in the README.
 *
 * @param {string} arch of Node
 * @returns {[string, string, RegExp][]}
 */
function programsFor(arch) {
  return [
    ['isolation', isolation, /^programs\n$/],
    [
      'origin',
      origin,
      new RegExp(`^package package true 4\\.\\d+\\.\\d+ 4\\.\\d+\\.\\d+\n${arch} true true\n$`),
    ],
    ['mixed', readFileSync(join(machine.project, 'examples/push-pull/mixed.ts'), 'utf8'), /^hello\n$/],
    ['draft', draft, /^true\nby a draft socket\n$/],
    ['workers', workers, /^workers have ended\n$/],
    ...ofReadme(),
  ]
}

/** @returns {[string, string, RegExp][]} */
function ofReadme() {
  const text = readFileSync(join(machine.project, 'README.md'), 'utf8')
  return [...text.matchAll(/<!-- examples\/(\S+)\.ts -->\n```ts\n(.*?)```/gs)].map(
    ([, name = '', program = '']) => {
      const printed = shown[name]
      if (printed === undefined) throw new SetupError(`nobody knows what ${name} of the README prints`)
      const { code } = transformSync(program, { loader: 'ts', target: 'node20' })
      return [name.replace('/', '-'), code, printed]
    },
  )
}

/**
 * Measures the time from an empty folder to the first message, with all downloads already in npm's cache.
 *
 * @param {World} world
 * @param {Tarball[]} packed
 * @param {string} target
 * @returns {string} a line for the report
 */
export function tryFirstMessage(world, packed, target) {
  const start = performance.now()
  const folder = installed(world, onlyCzmq(packed), target)
  try {
    tryFirstProgram(world, folder)
  } finally {
    rmSync(folder, { recursive: true })
  }
  const seconds = (performance.now() - start) / 1000
  const line = `first message ${seconds.toFixed(1)} s after the start of npm install`
  const limit = Math.round(mostSeconds * Math.max(1, (loadavg()[0] ?? 0) / availableParallelism()))
  if (seconds > limit) throw new SetupError(`${line}; it may take ${limit} s`)
  return line
}

/**
 * @param {World} world
 * @param {string} folder
 * @param {string} arch
 * @returns {string[]} a report line for each check
 */
export function tryPrograms(world, folder, arch) {
  return programsFor(arch).map(([name, text, printed]) => {
    const file = join(folder, `${name}.mjs`)
    writeFileSync(file, text)
    return expect(`installed: ${name}`, world(folder, [file]), printed)
  })
}

/**
 * Tests the other three packages and the installed commands. @czmq/remote runs the program from its README.
 *
 * @param {World} world
 * @param {string} folder
 * @param {string} arch
 * @returns {string[]} a report line for each check
 */
export function tryOthers(world, folder, arch = machine.arch) {
  const secure = readFileSync(join(machine.project, 'packages/remote/examples/secure.ts'), 'utf8')
  writeFileSync(join(folder, 'remote.mjs'), transformSync(secure, { loader: 'ts', target: 'node20' }).code)
  writeFileSync(join(folder, 'engine.mjs'), parallel)
  writeFileSync(join(folder, 'device.mjs'), shell)
  writeFileSync(join(folder, 'required.cjs'), required)
  const command = join(folder, 'node_modules/.bin/czmq')
  return [
    expect('installed: require', world(folder, ['required.cjs']), /^true true true true true\n$/),
    expect('installed: @czmq/remote', world(folder, ['remote.mjs']), /^hello Ada\n$/),
    // These start Node again, which an emulated Node cannot do
    ...(arch === machine.arch
      ? [
          expect('installed: @czmq/engine', world(folder, ['engine.mjs']), /^1 4 9\n$/),
          expect('installed: @czmq/device', world(folder, ['device.mjs']), /^42\n$/),
        ]
      : []),
    expect('installed: czmq-engine', world(folder, [`${command}-engine`, '--version']), /^\d+\.\d+\.\d+\n$/),
    expect('installed: czmq-device', world(folder, [`${command}-device`, '--version']), /^\d+\.\d+\.\d+\n$/),
    expect('installed: czmq info', world(folder, [command, 'info']), /^library .*czmq\.node \(package\)$/m),
    expect('installed: czmq keygen', world(folder, [command, 'keygen', 'mine']), /^\S{40}\n$/),
    expect('installed: czmq send and recv', world(folder, receiver(command), sender(command)), /^a line\n$/),
  ]
}

/** @param {string} command */
function sender(command) {
  return [command, 'send', 'ipc://lines', '--message', 'a line', '--timeout', '1m']
}

/** @param {string} command */
function receiver(command) {
  return [command, 'recv', '@ipc://lines', '--count', '1', '--timeout', '1m']
}

/**
 * Bundles each program with czmq into one file, and runs it. The scripts for worker threads are copied beside
 * the bundle, and the packages with native code stay external.
 *
 * @param {World} world
 * @param {string} folder
 * @param {string} arch
 * @returns {string[]} a report line for each check
 */
export function tryBundle(world, folder, arch) {
  const target = join(folder, 'bundled')
  mkdirSync(target)
  for (const name of ['zap-agent.js', 'agent-program.js'])
    copyFileSync(join(folder, 'node_modules/czmq/dist', name), join(target, name))
  return programsFor(arch).map(([name, , printed]) => {
    const outfile = join(target, `${name}.mjs`)
    buildSync({
      ...{
        entryPoints: [join(folder, `${name}.mjs`)],
        outfile,
        bundle: true,
        platform: 'node',
        format: 'esm',
      },
      ...{ external: ['@czmq/*', 'koffi'], logLevel: 'error' },
    })
    return expect(`bundled: ${name}`, world(target, [outfile]), printed)
  })
}

/**
 * @param {string} what
 * @param {string} output
 * @param {RegExp} printed
 */
function expect(what, output, printed) {
  if (!printed.test(output)) throw new SetupError(`${what} printed:\n${output}`)
  return `${what}: fine`
}

/**
 * Runs the first program of the README in a folder where czmq is installed.
 *
 * @param {World} world
 * @param {string} folder
 */
export function tryFirstProgram(world, folder) {
  const [, program, printed] = ofReadme().find(([name]) => name === 'push-pull-socket') ?? []
  if (program === undefined || printed === undefined) throw new SetupError('the README has no first program')
  writeFileSync(join(folder, 'hello.mjs'), program)
  expect('the first program', world(folder, ['hello.mjs']), printed)
}
