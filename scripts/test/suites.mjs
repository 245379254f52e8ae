// The test suites. `npm test -- NAME` runs one, and `npm test -- --list` prints them.

import { provideStableArchives } from '../prebuild/sources.mjs'
import { thisMachine } from '../setup/machine.mjs'
import { listTestFiles } from './files.mjs'
import { requireLibzmq, requireMacosBuilds } from './requirements.mjs'
import {
  listHeavyTests,
  listLightTests,
  listRemoteTransportTests,
  listShellTests,
  listWorkaroundTests,
} from './selections.mjs'

/**
 * A suite has either `files`, which mocha runs, or a `program`.
 *
 * @typedef {object} Suite
 * @property {string} purpose
 * @property {number} [minutes] on two cores at 2 GHz, after a first run
 * @property {import('./mocha.mjs').Selection} [files]
 * @property {string[]} [program] arguments for Node, to which the rest of the command line is added
 * @property {boolean} [hasChecks] whether the static checks run beside the files
 * @property {Record<string, string>} [variables] for the environment, unless they are already set
 * @property {import('./requirements.mjs').Installed} [installed] what replaces the system's version
 * @property {'test' | 'build' | 'benchmark'} [setup] the profile of scripts/setup.mjs; by default, 'test'
 * @property {() => void} [prepare] runs after setup
 */

/** @type {Record<string, Suite>} */
const EVERYDAY_SUITES = {
  quick: {
    purpose: 'types, Biome, layers, generated code, and most quick tests',
    minutes: 3,
    files: listLightTests,
    hasChecks: true,
    variables: { CZMQ_TEST_ROUNDS: 'few' },
  },
  heavy: {
    purpose: 'the files in test/heavy.txt, and all rounds of the tests that quick shortens',
    minutes: 5,
    files: listHeavyTests,
  },
  long: {
    purpose: 'the files named *.long.test.ts',
    minutes: 24,
    files: () => listTestFiles('long'),
  },
  all: {
    purpose: 'the files of quick, heavy and long; -g TITLE chooses tests',
    files: () => listTestFiles('all'),
  },
}

/** @type {Record<string, Suite>} */
const SUITES_WITH_OTHER_VERSIONS = {
  workarounds: {
    purpose: "the tests that concern an unpatched libzmq, with the system's",
    minutes: 1,
    files: listWorkaroundTests,
    variables: { CZMQ_LIBRARY: 'system' },
  },
  'new-libzmq': {
    purpose: 'the same with libzmq 4.3.5, as in Debian 13',
    minutes: 1,
    files: listWorkaroundTests,
    variables: { CZMQ_LIBRARY: 'system' },
    installed: { files: 'libzmq/lib/lib{zmq,sodium}.so.*', searchPath: 'LD_LIBRARY_PATH' },
    prepare: () => requireLibzmq('4.3.5'),
  },
  'system-exits': {
    purpose: "process exit with the system's libzmq, which is too slow for workarounds",
    files: ['test/sockets/exit.long.test.ts'],
    variables: { CZMQ_LIBRARY: 'system' },
  },
  'remote-libzmq': {
    purpose: 'the quick tests of @czmq/remote on libzmq, as with CURVE, instead of on direct sockets',
    minutes: 2,
    files: listRemoteTransportTests,
    variables: { REMOTE_TRANSPORT: 'libzmq', CZMQ_TEST_ROUNDS: 'few' },
  },
  'new-openssh': {
    purpose: "logins with a current OpenSSH, whose questions and options differ from Debian's",
    minutes: 1,
    files: [
      'packages/device/test/device/login.test.ts',
      'packages/device/test/transport/ssh*.test.ts',
      'packages/device/test/transport/ssh2/*.test.ts',
    ],
    installed: { files: 'openssh/bin/ssh', searchPath: 'PATH' },
  },
  'new-pandas': {
    purpose: 'tables and times with a current pandas',
    minutes: 1,
    files: ['packages/engine/test/engines/{tables,returned-types,times}.long.test.ts'],
    installed: { files: 'pandas/bin/python3', searchPath: 'PATH' },
  },
  'new-nats': {
    purpose: 'queues with a current nats-server',
    minutes: 4,
    // The tests in jetstream/cluster always use this server
    files: ['packages/engine/test/jetstream/*.test.ts'],
    installed: { files: 'nats/usr/sbin/nats-server', searchPath: 'PATH' },
  },
  frr: {
    purpose: 'configurations on FRRouting; for the newest, run: .ci/newest-frr npm test -- frr',
    files: ['packages/device/test/drivers/frr-v*.test.ts', 'packages/device/test/device/diff*.test.ts'],
  },
  shells: {
    purpose: "sessions with the system's shells; fails if one is missing",
    files: listShellTests,
    variables: { CI: 'true' },
  },
  'bsd-shell': {
    purpose: "sessions with MirBSD's sh, because neither Debian nor conda-forge has FreeBSD's",
    files: ['packages/device/test/session/{bsd-shells,ssh-comparison}.long.test.ts'],
    variables: { BSD_SH: 'mksh' },
  },
}

/** @type {Record<string, Suite>} */
const SUITES_OF_PLATFORMS = {
  runtimes: {
    purpose: 'sockets on Node, Bun and Deno',
    program: ['scripts/test/runtimes/main.mjs'],
  },
  windows: {
    purpose: 'the native package for Windows, in Wine; --brief runs a part',
    minutes: 60,
    program: ['scripts/test/windows/main.mjs'],
  },
  musl: {
    purpose: 'the native package for musl, in Node and Bun; --brief runs a part',
    program: ['scripts/test/musl/main.mjs'],
  },
  macos: {
    purpose: 'checks of the binaries for macOS, on Linux',
    files: ['test/package/macos/{files,sources,koffi-patch}.ts'],
    prepare: requireMacosBuilds,
  },
  native: {
    purpose: 'a native package that another machine has built: --built TARGET',
    program: ['scripts/test/native/main.mjs'],
  },
  patches: {
    purpose: 'each patch of the C libraries compiles on its predecessors',
    program: ['scripts/prebuild/fork.mjs', 'check'],
    setup: 'build',
  },
  fallback: {
    purpose: "a build from a mirror that has only the files of Debian's stable suite",
    minutes: 2,
    files: ['test/package/fallback.ts'],
    prepare: () => void provideStableArchives(thisMachine()),
  },
  upstream: {
    purpose: "libzmq's own tests, with our patches",
    program: ['scripts/prebuild/fork.mjs', 'test'],
    setup: 'build',
  },
}

/** @type {Record<string, Suite>} */
const SUITES_OF_PACKAGES = {
  tarballs: {
    purpose: 'installs the tarballs in projects, and uses them',
    program: ['scripts/release/check-pack/main.mjs'],
    setup: 'build',
  },
  installer: {
    purpose: 'scripts/install.mjs with each package manager',
    files: ['test/package/installer/managers.ts'],
  },
  reference: {
    purpose: 'links, pages and search of what npm run docs has built',
    minutes: 1,
    program: ['scripts/docs/main.mjs'],
    setup: 'build',
  },
}

/** @type {Record<string, Suite>} */
const SUITES_UNDER_STRAIN = {
  examples: {
    purpose: 'the examples at large scale',
    minutes: 1,
    files: ['test/examples/long.ts'],
  },
  'task-faults': {
    purpose: 'a Dispatcher whose workers leave, are killed or are frozen',
    files: ['test/tasks/chaos.long.test.ts'],
    variables: { TASK_CHAOS_SEEDS: '30' },
  },
  'remote-faults': {
    purpose: '@czmq/remote under load and faults',
    files: ['packages/remote/test/faults/faults.long.test.ts'],
    variables: { REMOTE_FAULTS: 'long' },
  },
  faults: {
    purpose: 'injects faults into real processes',
    program: ['--expose-gc', 'test/system/faults/main.ts'],
  },
  fuzz: {
    purpose: 'hostile calls of every export',
    program: ['test/system/fuzz/main.ts'],
  },
  slow: {
    purpose: "tests with delays in libzmq's threads: reaper or io",
    program: ['scripts/test/slow/main.mjs'],
  },
  stress: {
    purpose: 'ten million messages and a hundred thousand sockets',
    files: ['test/system/stress/stress.long.test.ts'],
    variables: { STRESS: '1' },
  },
  soak: {
    purpose: 'repeats scenarios to find leaks',
    program: ['test/system/soak/main.mjs'],
    setup: 'benchmark',
  },
  valgrind: {
    purpose: 'memory errors of the addon, with valgrind and sanitizers',
    program: ['scripts/test/memory/main.mjs'],
  },
  coverage: {
    purpose: 'the lines that quick and heavy cover',
    program: ['scripts/test/coverage.mjs'],
  },
}

/** @type {ReadonlyMap<string, Suite>} */
export const SUITES = new Map(
  Object.entries({
    ...EVERYDAY_SUITES,
    ...SUITES_WITH_OTHER_VERSIONS,
    ...SUITES_OF_PLATFORMS,
    ...SUITES_OF_PACKAGES,
    ...SUITES_UNDER_STRAIN,
  }),
)
