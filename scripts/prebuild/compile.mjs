// Compiles libsodium, libzmq and libczmq for a target, which takes minutes.

import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { cpus } from 'node:os'
import { dirname, join } from 'node:path'
import { must, toolOf } from './job.mjs'

/** @typedef {import('./job.mjs').Job} Job */

const zeromqOptions = [
  ...['-DBUILD_SHARED=OFF', '-DBUILD_STATIC=ON', '-DBUILD_TESTS=OFF', '-DWITH_DOCS=OFF'],
  ...['-DWITH_PERF_TOOL=OFF', '-DWITH_LIBBSD=OFF', '-DWITH_TLS=OFF', '-DENABLE_WS=ON'],
  ...['-DENABLE_CURVE=ON', '-DWITH_LIBSODIUM=ON', '-DWITH_LIBSODIUM_STATIC=ON'],
]
const czmqOptions = [
  ...['-DCZMQ_BUILD_SHARED=OFF', '-DCZMQ_BUILD_STATIC=ON', '-DBUILD_TESTING=OFF'],
  ...['UUID', 'SYSTEMD', 'LZ4', 'LIBCURL', 'NSS', 'LIBMICROHTTPD'].map((name) => `-DCZMQ_WITH_${name}=OFF`),
]

/**
 * The flags that everything is compiled with.
 *
 * @param {Job} job
 */
export function flagsOf(job) {
  return [
    ...['-O2', '-ffunction-sections', '-fdata-sections', '-g0', ...job.target.system.flags(job)],
    ...(job.target.system.headers ? [`-I${job.folder}/headers`] : []),
    // The last one that fits counts
    `-ffile-prefix-map=${job.machine.project}=.`,
    `-ffile-prefix-map=${job.folder}=.`,
  ]
}

/** @param {Job} job with the unpacked sources in its folder; the archives are in `prefix/lib` there */
export function compileLibraries(job) {
  const { system } = job.target
  writeHeaders(job)
  compileSodium(job)
  const zeromq = compileByCmake(job, 'zeromq3', 'libzmq-static', [...zeromqOptions, ...system.zeromq])
  must(job, 'cmake', ['--install', zeromq])
  // To install it would take its programs, too
  const czmq = compileByCmake(job, 'czmq', 'czmq-static', czmqOptions)
  copyFileSync(`${czmq}/libczmq.a`, `${job.folder}/prefix/lib/libczmq.a`)
}

/** @param {Job} job */
function writeHeaders({ target, folder }) {
  for (const [name, included] of Object.entries(target.system.headers ?? {})) {
    const path = join(folder, 'headers', name)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, included.map((each) => `#include <${each}>\n`).join(''))
  }
}

/** @param {Job} job */
function compileSodium(job) {
  const { machine, target, folder } = job
  machine.say('Building libsodium')
  const script = 'cd "$1" && shift && autoreconf -fi && exec ./configure "$@"'
  const compiler = toolOf(job, 'cc')
  const options = [
    `--host=${target.triplet}`,
    `--prefix=${folder}/prefix`,
    ...['--disable-shared', '--enable-static', '--with-pic', '--disable-dependency-tracking'],
    `CC=${target.system.configuredBy?.(job) ?? compiler}`,
    `AR=${toolOf(job, 'ar')}`,
    `RANLIB=${toolOf(job, 'ranlib')}`,
    `CFLAGS=${flagsOf(job).join(' ')}`,
  ]
  const source = `${folder}/libsodium`
  must(job, 'sh', ['-c', script, 'sh', source, ...options])
  must(job, 'make', ['-C', source, `-j${cpus().length}`, `CC=${compiler}`, 'install'])
}

/**
 * @param {Job} job
 * @param {string} name of the source
 * @param {string} library as CMakeLists.txt names it
 * @param {string[]} options
 * @returns {string} the folder it was built in
 */
function compileByCmake(job, name, library, options) {
  job.machine.say(`Building ${name} with drafts`)
  const prefix = `${job.folder}/prefix`
  const build = `${job.folder}/${name}-build`
  const common = [
    ...['-DCMAKE_BUILD_TYPE=None', '-DENABLE_DRAFTS=ON', '-DCMAKE_INSTALL_LIBDIR=lib'],
    `-DCMAKE_SYSTEM_PROCESSOR=${job.target.triplet.split('-')[0]}`,
    `-DCMAKE_INSTALL_PREFIX=${prefix}`,
    `-DCMAKE_FIND_ROOT_PATH=${prefix};/usr/${job.target.triplet}`,
    ...['PACKAGE', 'LIBRARY', 'INCLUDE'].map((each) => `-DCMAKE_FIND_ROOT_PATH_MODE_${each}=ONLY`),
    '-DCMAKE_POSITION_INDEPENDENT_CODE=ON',
    `-DCMAKE_C_COMPILER=${toolOf(job, 'cc')}`,
    `-DCMAKE_CXX_COMPILER=${toolOf(job, 'c++')}`,
    // ENABLE_DRAFTS turns on only a library's own drafts, and libczmq also needs those in zmq.h
    `-DCMAKE_C_FLAGS=${flagsOf(job).join(' ')} -DZMQ_BUILD_DRAFT_API`,
    `-DCMAKE_CXX_FLAGS=${flagsOf(job).join(' ')}`,
  ]
  const all = [...common, ...job.target.system.cmake(job), ...options]
  must(job, 'cmake', ['-S', `${job.folder}/${name}`, '-B', build, ...all])
  must(job, 'cmake', ['--build', build, '--target', library, '--parallel', String(cpus().length)])
  return build
}
