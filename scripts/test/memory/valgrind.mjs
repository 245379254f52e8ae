// Runs exercise.mjs under valgrind's memcheck. Findings in Node and koffi are ignored. Findings in the addon,
// libczmq and libzmq are never suppressed.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { findProgram, run, SetupError, shortenOutput } from '../../setup/machine.mjs'

/** @typedef {import('../../setup/machine.mjs').Machine} Machine */
/** @typedef {{ kind: string, text: string, frames: { object: string, name: string }[] }} Finding */

const options = [
  '--tool=memcheck',
  '--leak-check=full',
  '--show-leak-kinds=definite,indirect',
  '--num-callers=40',
]
/** Node runs with `--jitless`, because valgrind would not know about code that V8 generates at run time. */
const nodeOptions = ['--jitless', '--expose-gc']
const OWN_OBJECTS = /\/(czmq\.node|libczmq\.so|libzmq\.so)/
/** Libraries that allocate, copy and compare on behalf of their callers. */
const RUNTIME_OBJECTS = /\/(vgpreload_\w+|libc|libstdc\+\+)[-.]/

/**
 * @param {Machine} machine
 * @param {string} addon folder with build/Release/czmq.node
 * @returns {string[]} the errors found
 */
export function runValgrind(machine, addon) {
  if (findProgram(machine, 'valgrind') === null)
    throw new SetupError('valgrind is not installed. Run: sudo apt-get install valgrind')
  machine.say('Running exercise.mjs under valgrind (about a minute)')
  const file = join(machine.project, 'build/memory/valgrind.xml')
  const output = ['--xml=yes', `--xml-file=${file}`]
  const program = [process.execPath, ...nodeOptions, 'scripts/test/memory/exercise.mjs']
  const outcome = run(machine, 'valgrind', [...options, ...output, ...program], { CZMQ_PREBUILD: addon })
  if (!outcome.output.endsWith('exercised\n'))
    return [`the exercise failed:\n${shortenOutput(outcome.problem)}`]
  const found = parseFindings(readFileSync(file, 'utf8'))
  const errors = found.filter(isOwnError)
  machine.say(`valgrind: ${errors.length} errors in czmq, ${found.length - errors.length} in Node and koffi`)
  return errors.map(describeFinding)
}

/**
 * @param {string} xml
 * @returns {Finding[]}
 */
export function parseFindings(xml) {
  return [...xml.matchAll(/<error>([\s\S]*?)<\/error>/g)].map(([, error = '']) => ({
    kind: readField(error, 'kind'),
    text: readField(error, 'what') || readField(error, 'text'),
    // A finding may have several stacks. The first shows the error, and the others show where the memory was
    // allocated
    frames: [...error.matchAll(/<frame>([\s\S]*?)<\/frame>/g)].map(([, frame = '']) => ({
      object: readField(frame, 'obj'),
      name: readField(frame, 'fn'),
    })),
  }))
}

/**
 * @param {string} xml
 * @param {string} name
 */
function readField(xml, name) {
  return new RegExp(`<${name}>([^<]*)</${name}>`).exec(xml)?.[1] ?? ''
}

/**
 * Returns whether a finding is caused by the addon or its libraries.
 *
 * A leak also counts if Node allocated the memory on behalf of the addon. The exception is
 * `napi_create_external…`, because Node never frees the externals that exist at exit. A read of uninitialised
 * memory counts only if our own code makes it, because V8 makes such reads whenever it scans the whole stack.
 *
 * @param {Finding} finding
 */
export function isOwnError({ kind, frames }) {
  const [at, caller] = frames.filter(({ object }) => !RUNTIME_OBJECTS.test(object))
  const isInOwnCode = at !== undefined && OWN_OBJECTS.test(at.object)
  if (kind.startsWith('Uninit')) return isInOwnCode
  if (!kind.startsWith('Leak_')) return frames.some(({ object }) => OWN_OBJECTS.test(object))
  const isAllocatedForAddon =
    /^napi_(?!create_external)/.test(at?.name ?? '') && OWN_OBJECTS.test(caller?.object ?? '')
  return isInOwnCode || isAllocatedForAddon
}

/** @param {Finding} finding */
function describeFinding({ kind, text, frames }) {
  const lines = frames.slice(0, 12).map(({ object, name }) => `    ${name || '?'} (${object})`)
  return [`${kind}: ${text}`, ...lines].join('\n')
}
