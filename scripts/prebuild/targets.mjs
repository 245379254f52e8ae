// The table of what a self-contained build can be made for.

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
 * @property {string} triplet of GNU, as in the names of a cross compiler
 * @property {string} [debian] what the packages of Debian's compiler have in their names
 * @property {string} [zig] zig's name for the target, with the oldest version of macOS
 * @property {import('./compilers/debian.mjs').Compiler} compiler
 * @property {System} system
 * @property {string[]} recipe files that it is made with, and not every target
 */
/**
 * What differs between systems when a file is built for them.
 *
 * @typedef {object} System
 * @property {(job: Job) => string[]} flags for all that is compiled
 * @property {string[]} addonFlags for the addon alone
 * @property {string[]} [sources] C files that are compiled with the addon
 * @property {(job: Job) => string[]} cmake options for all that CMake builds
 * @property {(job: Job) => string} [configuredBy] the compiler that answers what configure asks, if it is another one
 * @property {string[]} zeromq options of libzmq
 * @property {Record<string, string[]>} [headers] names by which libraries include headers, and what they are called here
 * @property {(job: Job, objects: string[], archives: Archives) => string} link the objects of the addon with the libraries: the file
 * @property {(machine: import('../setup/machine.mjs').Machine, target: Target, file: string) => Inspection} inspect
 */
/** @typedef {{ whole: string[], others: string[] }} Archives those of which the file has everything, and those it takes from */
/**
 * What a format says of the file.
 *
 * @typedef {object} Inspection
 * @property {string[]} needs libraries of the system
 * @property {Record<string, string>} requires the oldest versions of what the system has, by its name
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
