// The build options that the glibc and musl targets share.

import { join } from 'node:path'
import { unityBuild } from './cmake.mjs'

/** @typedef {import('../job.mjs').Job} Job */

/**
 * With semantic interposition, GCC would inline no global function, because another library might replace it.
 */
export const elfFlags = ['-fPIC', '-fno-semantic-interposition', '-fstack-protector-strong']
/**
 * Declares Node's functions weak, so that a runtime without libuv can still load the binary as its libczmq.
 */
export const weakNodeFunctionFlags = ['NAPI', 'UV'].map(
  (name) => `-D${name}_EXTERN=__attribute__((weak,visibility("default")))`,
)
/**
 * Features that every Linux has. libzmq's CMakeLists.txt detects them by running programs, which a cross
 * build cannot do.
 */
const LINUX_FEATURES = [
  ...['EVENTFD_CLOEXEC', 'SOCK_CLOEXEC', 'O_CLOEXEC', 'SO_BINDTODEVICE', 'SO_KEEPALIVE', 'SO_PRIORITY'],
  ...['TCP_KEEPCNT', 'TCP_KEEPIDLE', 'TCP_KEEPINTVL', 'TIPC', 'GETRANDOM'],
  ...['PTHREAD_SETNAME_2', 'PTHREAD_SET_AFFINITY'],
]
export const linuxZeromqOptions = [
  unityBuild,
  // C++'s condition variable needs glibc 2.30
  '-DZMQ_CV_IMPL=pthreads',
  ...LINUX_FEATURES.map((name) => `-DZMQ_HAVE_${name}=1`),
]

/**
 * @param {Job} job
 * @param {string[]} objects
 * @param {import('../targets.mjs').Archives} archives
 */
export function elfLinkOptions({ machine }, objects, { whole, others }) {
  return [
    ...['-shared', ...objects, '-Wl,--whole-archive', ...whole, '-Wl,--no-whole-archive', ...others],
    `-Wl,--version-script,${join(machine.project, 'packages/native/exports.map')}`,
    ...['-Wl,-Bsymbolic', '-Wl,--gc-sections', '-Wl,--as-needed'],
    ...['-Wl,-z,relro', '-Wl,-z,nodelete', '-Wl,-z,noexecstack'],
    ...['-Wl,--build-id=none', '-Wl,-soname,czmq.node', '-s', '-lm'],
  ]
}
