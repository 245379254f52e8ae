// Builds libzmq and libczmq with their draft APIs into build/drafts/, from the system's source packages. An
// existing build is reused; remove the folder to rebuild.

import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { findProgram, run, SetupError, shortenOutput } from '../../setup/machine.mjs'

/** @typedef {import('../../setup/machine.mjs').Machine} Machine */

const BUILD_FOLDER = 'build/drafts'
const zeromqFlags = [
  '-DWITH_LIBSODIUM=ON',
  '-DENABLE_CURVE=ON',
  '-DWITH_TLS=OFF',
  '-DENABLE_WS=OFF',
  '-DBUILD_TESTS=OFF',
  '-DBUILD_STATIC=OFF',
  '-DWITH_DOCS=OFF',
  '-DWITH_PERF_TOOL=OFF',
]
const czmqFlags = ['-DCZMQ_BUILD_STATIC=OFF', '-DBUILD_TESTING=OFF']
/** The required programs, each with its Debian package. */
const REQUIRED_PROGRAMS = {
  'apt-get': 'apt',
  'dpkg-source': 'dpkg-dev',
  cmake: 'cmake',
  'c++': 'g++',
  'pkg-config': 'pkg-config',
}

/**
 * Returns the path of the library, and builds it if it is missing.
 *
 * @param {Machine} machine
 * @returns {string}
 */
export function provideDraftLibrary(machine) {
  const library = join(machine.project, BUILD_FOLDER, 'prefix/lib/libczmq.so.4')
  if (existsSync(library)) return library
  requirePrograms(machine)
  mkdirSync(join(machine.project, BUILD_FOLDER), { recursive: true })
  fetchSources(machine)
  compile(machine, 'zeromq3', zeromqFlags)
  compile(machine, 'czmq', czmqFlags)
  return library
}

/** @param {Machine} machine */
function requirePrograms(machine) {
  const missing = Object.entries(REQUIRED_PROGRAMS).filter(([name]) => findProgram(machine, name) === null)
  const packages = missing.map(([, owner]) => owner)
  if (!existsSync(join(machine.root, 'usr/include/sodium.h'))) packages.push('libsodium-dev')
  if (packages.length === 0) return
  throw new SetupError(`to build a library with drafts, run: sudo apt-get install ${packages.join(' ')}`)
}

/**
 * Downloads the source packages. It uses separate package lists, because most systems have no `deb-src`
 * entries.
 *
 * @param {Machine} machine
 */
function fetchSources(machine) {
  machine.say('Fetching the sources of libzmq and libczmq')
  const folder = join(machine.project, BUILD_FOLDER)
  for (const each of ['lists/partial', 'cache/archives/partial'])
    mkdirSync(join(folder, each), { recursive: true })
  writeFileSync(join(folder, 'sources.list'), generateSourceList(machine))
  const settings = {
    'Dir::Etc::sourcelist': join(folder, 'sources.list'),
    'Dir::Etc::sourceparts': '-',
    'Dir::State::lists': join(folder, 'lists'),
    'Dir::Cache': join(folder, 'cache'),
  }
  const options = Object.entries(settings).flatMap(([name, value]) => ['-o', `${name}=${value}`])
  runOrThrow(machine, 'apt-get', [...options, '-q', 'update'])
  const script = `cd ${BUILD_FOLDER} && exec apt-get "$@"`
  const fetch = [...options, '-q', 'source', '--download-only', 'zeromq3', 'czmq']
  runOrThrow(machine, 'sh', ['-c', script, 'sh', ...fetch])
  for (const name of ['zeromq3', 'czmq']) unpack(machine, name)
}

/**
 * Returns `deb-src` lines for the repositories that provide the binary packages.
 *
 * @param {Machine} machine
 */
function generateSourceList(machine) {
  const { output } = run(machine, 'apt-cache', ['policy', 'libzmq3-dev', 'libczmq-dev'])
  const repositories = [...output.matchAll(/^ +-?\d+ (https?:\S+) ([^\s/]+)\/(\S+) \S+ Packages$/gm)]
  if (repositories.length === 0) throw new SetupError('no package lists; run: sudo apt-get update')
  const lines = repositories.map(
    ([, address, suite, component]) => `deb-src ${address} ${suite} ${component}\n`,
  )
  return [...new Set(lines)].join('')
}

/**
 * @param {Machine} machine
 * @param {string} name the source package's name
 */
function unpack(machine, name) {
  const found = readdirSync(join(machine.project, BUILD_FOLDER)).find(
    (file) => file.startsWith(`${name}_`) && file.endsWith('.dsc'),
  )
  if (found === undefined) throw new SetupError(`the source package ${name} was not downloaded`)
  const target = join(machine.project, BUILD_FOLDER, name)
  if (existsSync(target)) return
  runOrThrow(machine, 'dpkg-source', ['--no-check', '-x', join(machine.project, BUILD_FOLDER, found), target])
}

/**
 * @param {Machine} machine
 * @param {string} name the source package's name
 * @param {string[]} flags
 */
function compile(machine, name, flags) {
  machine.say(`Building ${name} with drafts`)
  const prefix = join(machine.project, BUILD_FOLDER, 'prefix')
  const build = join(BUILD_FOLDER, `${name}-build`)
  const common = [
    '-DCMAKE_BUILD_TYPE=Release',
    '-DENABLE_DRAFTS=ON',
    '-DCMAKE_INSTALL_LIBDIR=lib',
    `-DCMAKE_INSTALL_PREFIX=${prefix}`,
    `-DCMAKE_PREFIX_PATH=${prefix}`,
    `-DCMAKE_INSTALL_RPATH=${prefix}/lib`,
  ]
  runOrThrow(machine, 'cmake', ['-S', join(BUILD_FOLDER, name), '-B', build, ...common, ...flags])
  runOrThrow(machine, 'cmake', ['--build', build, '--parallel'])
  runOrThrow(machine, 'cmake', ['--install', build])
}

/**
 * @param {Machine} machine
 * @param {string} program
 * @param {string[]} args
 */
function runOrThrow(machine, program, args) {
  const outcome = run(machine, program, args)
  if (!outcome.ok)
    throw new SetupError(`${program} ${args.at(-1)} failed:\n${shortenOutput(outcome.problem)}`)
}
