// The platforms for which a native package can be built.

import { SetupError } from '../setup/machine.mjs'
import { gcc, mingw } from './compilers/debian.mjs'
import { zig } from './compilers/zig.mjs'
import { glibc } from './systems/glibc.mjs'
import { macos } from './systems/macos.mjs'
import { musl } from './systems/musl.mjs'
import { additions, windows } from './systems/windows.mjs'

/** @typedef {import('./job.mjs').Job} Job */
/**
 * @typedef {object} Target
 * @property {string} name of its package, after `@czmq/native-`
 * @property {string} arch as `process.arch`
 * @property {string} triplet the GNU target triplet
 * @property {string} [debian] the target's name in Debian's compiler packages
 * @property {string} [zig] zig's name for the target, with the oldest version of macOS
 * @property {import('./compilers/debian.mjs').Compiler} compiler
 * @property {System} system
 * @property {string[]} recipe the build inputs that are specific to this target
 */
/**
 * The build settings of an operating system.
 *
 * @typedef {object} System
 * @property {(job: Job) => string[]} flags compiler flags for all sources
 * @property {string[]} addonFlags further flags for the addon
 * @property {string[]} [sources] C files that are compiled with the addon
 * @property {(job: Job) => string[]} cmake options for all CMake builds
 * @property {(job: Job) => string} [configuredBy] a different compiler for the probes of configure
 * @property {string[]} zeromq CMake options for libzmq
 * @property {Record<string, string[]>} [headers] maps headers that the libraries include to the real ones
 * @property {(job: Job, objects: string[], archives: Archives) => string} link returns the binary's path
 * @property {(machine: import('../setup/machine.mjs').Machine, target: Target, file: string) => Inspection} inspect
 */
/**
 * Static libraries. Those in `whole` are linked completely, and the others only as needed.
 *
 * @typedef {{ whole: string[], others: string[] }} Archives
 */
/**
 * The facts that are read from a binary.
 *
 * @typedef {object} Inspection
 * @property {string[]} needs the system libraries that it depends on
 * @property {Record<string, string>} requires minimum versions, such as that of glibc
 * @property {string[]} exported functions and variables
 */

const systems = 'scripts/prebuild/systems'
const unity = [`${systems}/cmake.mjs`, 'packages/native/unity.cmake']
const linux = [...unity, `${systems}/elf.mjs`, 'packages/native/exports.map']
const onGlibc = {
  compiler: gcc,
  system: glibc,
  recipe: [...linux, `${systems}/glibc.mjs`, 'packages/native/old-glibc.c'],
}
const byZig = ['scripts/prebuild/compilers/zig.mjs', 'packages/native/thread-stacks.c']
const onMusl = {
  compiler: zig,
  system: musl,
  recipe: [...linux, ...byZig, `${systems}/musl.mjs`],
}
const onMacos = {
  compiler: zig,
  system: macos,
  recipe: [...unity, ...byZig, `${systems}/elf.mjs`, `${systems}/macos.mjs`],
}
const onWindows = {
  compiler: mingw,
  system: windows,
  recipe: [...unity, `${systems}/windows.mjs`, 'packages/native/node-functions.c', ...additions],
}

/** @type {Target[]} */
export const targets = [
  { name: 'linux-x64', arch: 'x64', triplet: 'x86_64-linux-gnu', debian: 'x86-64-linux-gnu', ...onGlibc },
  {
    name: 'linux-arm64',
    arch: 'arm64',
    triplet: 'aarch64-linux-gnu',
    debian: 'aarch64-linux-gnu',
    ...onGlibc,
  },
  { name: 'linux-x64-musl', arch: 'x64', triplet: 'x86_64-linux-musl', zig: 'x86_64-linux-musl', ...onMusl },
  {
    name: 'linux-arm64-musl',
    arch: 'arm64',
    triplet: 'aarch64-linux-musl',
    zig: 'aarch64-linux-musl',
    ...onMusl,
  },
  {
    name: 'darwin-arm64',
    arch: 'arm64',
    triplet: 'aarch64-apple-darwin',
    zig: 'aarch64-macos.11.0',
    ...onMacos,
  },
  { name: 'darwin-x64', arch: 'x64', triplet: 'x86_64-apple-darwin', zig: 'x86_64-macos.11.0', ...onMacos },
  { name: 'win32-x64', arch: 'x64', triplet: 'x86_64-w64-mingw32', debian: 'mingw-w64-x86-64', ...onWindows },
]

/**
 * @param {string} name
 * @returns {Target}
 */
export function targetOf(name) {
  const found = targets.find((each) => each.name === name)
  if (found) return found
  throw new SetupError(`no build for "${name}"; there is ${targets.map((each) => each.name).join(', ')}`)
}
