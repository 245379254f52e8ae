// Builds for macOS, using zig. The linker signs the arm64 binary, so it must not be changed afterwards.

import { inspectMacos } from '../formats/mach-o.mjs'
import { must, toolOf } from '../job.mjs'
import { archiverOptions, unityBuild } from './cmake.mjs'
import { weakNodeFunctionFlags } from './elf.mjs'

/**
 * Features of macOS. libzmq's CMakeLists.txt detects them by running programs, which a cross build cannot do.
 */
const MACOS_FEATURES = [
  'O_CLOEXEC',
  'SO_KEEPALIVE',
  'TCP_KEEPCNT',
  'TCP_KEEPINTVL',
  'TCP_KEEPALIVE',
  'PTHREAD_SETNAME_1',
]

/** @type {import('../targets.mjs').System} */
export const macos = {
  // zig's linker takes no list of exports, so the compiler hides everything except the API of libzmq and
  // libczmq
  flags: () => ['-fvisibility=hidden', '-DSODIUM_STATIC', '-fstack-protector-strong'],
  addonFlags: weakNodeFunctionFlags,
  sources: ['packages/native/thread-stacks.c'],
  cmake: (job) => [
    ...['-DCMAKE_SYSTEM_NAME=Darwin', '-DCMAKE_INSTALL_NAME_TOOL=/bin/true'],
    ...['-DCMAKE_OSX_SYSROOT=/', '-DCMAKE_OSX_DEPLOYMENT_TARGET=', ...archiverOptions(job)],
  ],
  // libzmq looks for mkdtemp in a header in which macOS does not declare it
  zeromq: [
    unityBuild,
    '-DHAVE_MKDTEMP=1',
    '-DPOLLER=kqueue',
    ...MACOS_FEATURES.map((name) => `-DZMQ_HAVE_${name}=1`),
  ],
  link(job, objects, { whole, others }) {
    const output = `${job.folder}/czmq.node`
    must(job, toolOf(job, 'c++'), [
      ...['-shared', '-o', output, ...objects],
      ...['-Wl,--whole-archive', ...whole, '-Wl,--no-whole-archive', ...others],
      ...['-Wl,-undefined,dynamic_lookup', '-Wl,-dead_strip', '-Wl,-install_name,@rpath/czmq.node'],
      // Room for the load command that codesign adds when an application is signed
      '-Wl,-headerpad,0x1000',
    ])
    return output
  },
  inspect: inspectMacos,
}
