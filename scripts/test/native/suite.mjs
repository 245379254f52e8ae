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

/** Tests that need /proc, /dev/full or Linux's loader. */
const LINUX_ONLY_TESTS = [
  'even while this thread blocks',
  'unreferenced beacons are garbage-collected',
  'leaves neither threads nor descriptors behind',
  'owner-only permissions from the moment of creation',
  'from files whose size is not known',
  'report why a file cannot be used',
  'report why they cannot be used',
  'Worker threads may load the library first',
]
const skippedTitles = [
  ...Object.keys(SKIPPED_TESTS),
  ...(process.platform === 'linux' ? [] : LINUX_ONLY_TESTS),
]

/** The mocha options that skip these tests. */
export const skipOptions = ['--invert', `--grep=${skippedTitles.join('|')}`]
