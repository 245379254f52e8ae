// Builds for Linux with musl, such as Alpine, using zig.

import { inspectMusl } from '../formats/elf.mjs'
import { must, toolOf } from '../job.mjs'
import { archiverOptions } from './cmake.mjs'
import { elfFlags, elfLinkOptions, linuxZeromqOptions, weakNodeFunctionFlags } from './elf.mjs'

/** @type {import('../targets.mjs').System} */
export const musl = {
  flags: () => elfFlags,
  addonFlags: weakNodeFunctionFlags,
  sources: ['packages/native/thread-stacks.c'],
  cmake: (job) => ['-DCMAKE_SYSTEM_NAME=Linux', ...archiverOptions(job)],
  zeromq: linuxZeromqOptions,
  link(job, objects, archives) {
    const output = `${job.folder}/czmq.node`
    must(job, toolOf(job, 'c++'), ['-o', output, ...elfLinkOptions(job, objects, archives)])
    return output
  },
  inspect: inspectMusl,
}
