// Selects the tests that run with the library of a native package.

import { readFileSync } from 'node:fs'

/** The tests of sockets, namespaces, the addon, and process and thread exit. */
export const NATIVE_SUITE =
  /^test\/(sockets|v5|security|discovery|info|event-loop|system\/(exit|threads)|native|guards|endpoints|z[\w-]+)\//

/**
 * Returns the part of the suite to which a file belongs. No test of 'namespaces' needs the native package.
 *
 * @param {string} file
 */
export function findPart(file) {
  const isIndependent =
    file.startsWith('test/z') && !/patched|draft|native package/i.test(readFileSync(file, 'utf8'))
  return isIndependent ? 'namespaces' : 'sockets'
}

/**
 * Parts of the titles of tests that cannot run with a native package, each with the reason.
 *
 * @type {Record<string, string>}
 */
const SKIPPED_TESTS = {
  'a libzmq that was built without CURVE': "links with the system's libczmq",
  'if the addon is required but missing': 'the native package always has the addon',
}

/** The mocha options that skip these tests. */
export const skipOptions = ['--invert', `--grep=${Object.keys(SKIPPED_TESTS).join('|')}`]
