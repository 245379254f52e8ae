// Selects the files of the suites that a glob cannot describe.

import { readFileSync } from 'node:fs'
import { listTestFiles, listTestsIn } from './files.mjs'

/** Tests that reach a guard for an unpatched libzmq without asking which library is loaded. */
const GUARD_TESTS = [
  'test/sockets/closing-order.long.test.ts',
  'test/sockets/differential/few.test.ts',
  'test/sockets/failed-exit.long.test.ts',
]

/** Matches tests that expect something else of the system's library, or that czmq's own library skips. */
const ASKS_FOR_LIBRARY = /\bisPatched\b|lacks draft sockets|GSSAPI in libzmq|withGssapi/
const USES_ROUNDS = /helpers\/rounds\.ts'/
/** A `TestBed` does not match, because it always uses libzmq. */
const STARTS_DAEMON = /\buse(Fixtures|Serve)\b|\b(Daemon|Nameserver)\.start\b|'\.\/(matrix|random-cuts)\.ts'/
const STARTS_ZSH_OR_FISH = /'(zsh|fish)\b/

/** Returns the files that test/heavy.txt lists. */
export function readHeavyList() {
  return readFileSync('test/heavy.txt', 'utf8').match(/^[^#\s]+/gm) ?? []
}

/** Returns the files of `npm test`, which must take under four minutes on a slow machine. */
export function listLightTests() {
  const heavy = new Set(readHeavyList())
  return listTestFiles('quick').filter((file) => !heavy.has(file))
}

/** Returns the quick files that `npm test` omits, and those that it runs with fewer rounds. */
export function listHeavyTests() {
  const heavy = new Set(readHeavyList())
  return listTestFiles('quick').filter((file) => heavy.has(file) || contains(file, USES_ROUNDS))
}

/** Returns the files that concern an unpatched libzmq. */
export function listWorkaroundTests() {
  const asking = listTestFiles('all').filter((file) => contains(file, ASKS_FOR_LIBRARY))
  return [...new Set([...GUARD_TESTS, ...asking])]
}

/** Returns the quick files of @czmq/remote whose daemons can use either transport. */
export function listRemoteTransportTests() {
  const remote = new Set(listTestsIn('packages/remote/test'))
  return listTestFiles('quick').filter((file) => remote.has(file) && contains(file, STARTS_DAEMON))
}

/** Returns the tests of sessions with devices, and the other files of that package that start zsh or fish. */
export function listShellTests() {
  const sessions = new Set(listTestsIn('packages/device/test/session'))
  return listTestsIn('packages/device/test').filter(
    (file) => sessions.has(file) || contains(file, STARTS_ZSH_OR_FISH),
  )
}

/**
 * @param {string} file
 * @param {RegExp} pattern
 */
function contains(file, pattern) {
  return pattern.test(readFileSync(file, 'utf8'))
}
