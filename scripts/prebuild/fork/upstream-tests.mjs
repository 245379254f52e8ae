// Runs libzmq's own tests against the objects of our build, so that they also check the features that
// scripts/prebuild/systems states. The last line on stdout is "N passed, N failed, N skipped".

import { spawnSync } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import { SetupError } from '../../setup/machine.mjs'
import { prepareJob } from '../build.mjs'
import { listLibraryUnits } from '../compile.mjs'
import { must, runInParallel, toolOf } from '../job.mjs'
import { linkBinary } from '../link.mjs'
import { chooseOwnTarget } from '../local-target.mjs'

/** @typedef {import('../job.mjs').Job} Job */
/** @typedef {{ passed: number, failed: number, skipped: number }} Counts */

/** The programs that are not built, each with the reason. */
const OMITTED_PROGRAMS = new Map([
  [/_vmci$|_wss_|_pgm$|_gssapi$/, 'our build lacks its transport or mechanism'],
  [/_fuzzer$/, 'the release lacks its corpus'],
  [/_ppoll_/, 'our build lacks zmq_ppoll'],
  [/_cap_net_admin$/, 'it needs capsh and sudo'],
])
const SUPPORT_FILES = [
  'libzmq/external/unity/unity.c',
  ...['', '_monitoring', '_security', '_unity'].map((name) => `libzmq/tests/testutil${name}.cpp`),
]
/** The exit code with which a program reports that the system lacks a feature. */
const SKIP_EXIT_CODE = 77
const PROGRAM_TIMEOUT_MS = 180_000

/**
 * @param {import('../../setup/machine.mjs').Machine} machine
 * @param {string[]} names the programs to run, such as `test_security_curve`; by default, all
 */
export function runUpstreamTests(machine, names) {
  if (machine.platform !== 'linux') throw new SetupError("libzmq's tests need a network namespace of Linux")
  const job = prepareJob(machine, chooseOwnTarget(machine), 'tests')
  const sources = chooseTests(job, names)
  linkBinary(job, true)
  machine.say(`Compiling ${sources.length} of libzmq's test programs`)
  buildPrograms(job, sources)

  const total = { passed: 0, failed: 0, skipped: 0 }
  for (const source of sources) runProgram(job, programOf(source), total)
  console.log(`${total.passed} passed, ${total.failed} failed, ${total.skipped} skipped`)
  if (total.failed > 0) process.exitCode = 1
}

/** @param {string} source */
function programOf(source) {
  return basename(source).replace(/\.\w+$/, '')
}

/**
 * @param {Job} job
 * @param {string[]} names
 */
function chooseTests({ folder }, names) {
  const all = ['libzmq/tests', 'libzmq/unittests'].flatMap((each) =>
    readdirSync(join(folder, each))
      .filter((name) => /^(unit)?test_\w+\.cpp$/.test(name))
      .map((name) => `${each}/${name}`),
  )
  const unknown = names.find((name) => !all.some((source) => programOf(source) === name))
  if (unknown) throw new SetupError(`libzmq has no test program ${unknown}`)
  if (names.length > 0) return all.filter((source) => names.includes(programOf(source)))

  return all.filter((source) => {
    const reason = OMITTED_PROGRAMS.entries().find(([pattern]) => pattern.test(programOf(source)))?.[1]
    if (reason) console.log(`not built: ${programOf(source)}, because ${reason}`)
    return !reason
  })
}

/**
 * @param {Job} job with the libraries' objects in its folder
 * @param {string[]} sources
 */
function buildPrograms(job, sources) {
  const libzmqFlags = listLibraryUnits(job).find(({ tool }) => tool === 'c++')?.flags ?? []
  const compiler = [
    ...[toolOf(job, 'c++'), ...libzmqFlags, '-O0', '-w', '-Ilibzmq/src', '-Ilibzmq/external/unity'],
    ...['-DZMQ_CUSTOM_PLATFORM_HPP', '-DUNITY_EXCLUDE_FLOAT'],
  ]
  runInParallel(
    job,
    SUPPORT_FILES.map((source) => [...compiler, '-c', '-o', `${programOf(source)}.o`, source]),
  )

  const objects = readdirSync(join(job.folder, 'libraries'))
    .filter((name) => !name.startsWith('czmq-'))
    .map((name) => `libraries/${name}`)
  must(job, 'ar', [
    'rcs',
    'support.a',
    ...SUPPORT_FILES.map((source) => `${programOf(source)}.o`),
    ...objects,
  ])
  runInParallel(
    job,
    sources.map((source) => [...compiler, '-pthread', '-o', programOf(source), source, 'support.a']),
  )
}

/**
 * Runs a program in a network that has only loopback, because the tests use fixed ports and multicast.
 *
 * @param {Job} job
 * @param {string} name
 * @param {Counts} total
 */
function runProgram({ folder }, name, total) {
  const { status, stdout, stderr, signal } = spawnSync(
    'unshare',
    ['--map-root-user', '--net', 'sh', '-c', `ip link set lo up && exec ./${name}`],
    { cwd: folder, encoding: 'utf8', timeout: PROGRAM_TIMEOUT_MS },
  )
  if (status === SKIP_EXIT_CODE) {
    console.log(`skipped: ${name}: ${stdout.trim()}`)
    total.skipped++
    return
  }

  const cases = [...stdout.matchAll(/:\d+:(\w+):(PASS|FAIL|IGNORE)\b:? ?(.*)/g)]
  for (const [, title, result, message] of cases)
    total[judge(`${name} ${title}`, String(result), String(message))]++

  // Unity's exit code is the number of failed cases. A few programs use only assertions
  if (status !== cases.filter(([, , result]) => result === 'FAIL').length) {
    console.log(`failed: ${name} ended with ${signal ?? status}\n${stderr}`)
    total.failed++
  } else if (cases.length === 0) total.passed++
}

/**
 * Prints the result of a case, unless it has simply passed.
 *
 * @param {string} title
 * @param {string} result as Unity prints it
 * @param {string} message
 * @returns {keyof Counts}
 */
function judge(title, result, message) {
  if (result === 'PASS') return 'passed'
  const outcome = result === 'FAIL' ? 'failed' : 'skipped'
  console.log(`${outcome}: ${title}: ${message}`)
  return outcome
}
