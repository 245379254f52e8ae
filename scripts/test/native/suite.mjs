// Selects the tests that run with the library of a native package.

/** The tests of sockets, namespaces, the addon, and process and thread exit. */
export const NATIVE_SUITE =
  /^test\/(sockets|v5|security|discovery|info|event-loop|system\/(exit|threads)|native|guards|endpoints|z[\w-]+)\//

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
