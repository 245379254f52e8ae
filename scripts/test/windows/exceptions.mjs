// The tests that are skipped on Windows, because Windows or Wine lacks a feature.

/**
 * Paths of test files and parts of test titles, grouped by reason.
 *
 * @type {Record<string, string[]>}
 */
const SKIPPED_BY_REASON = {
  'Windows has no poll(2)': ['wait with poll(2)', 'no descriptors left for the pipe', '(poll)'],
  'libzmq for Windows is built without IPC': [
    'binds a PUB socket to each endpoint',
    'over ipc',
    'no address for IPC clients',
  ],
  'Windows has no signals; test/system/platforms/windows.test.ts presses Ctrl-C instead': [
    'that is stopped',
    'returns 0, so that the listener can run',
    'test/sockets/interrupted.long.test.ts',
    'test/zmsg/interrupt.test.ts',
    'test/zpoller/signals.test.ts',
    'test/zsock/signals.test.ts',
    'test/zsys/interrupts.test.ts',
    'by a signal',
    'by SIG',
  ],
  'Windows has no network namespaces': ['test/discovery/beacon-network.long.test.ts'],
  'Windows has no setrlimit': [
    'refuses clients whose files it cannot read',
    'throws EMFILE at once',
    'when no file descriptor is left',
    'test/system/agents/room.test.ts',
  ],
  'Windows cannot watch pipes, only sockets': [
    'polls descriptors',
    'handler of a broken descriptor',
    'watching descriptors (addon)',
  ],
  'On Windows the addon is in one file with the library': ['if the addon is required but missing'],
  'The native packages have no GSSAPI': ['socket options gssapi', 'is gssapi with', 'takes gssapi_'],
  'useFd is refused on Windows': [
    'useFd of z',
    'a descriptor to bind to',
    'a descriptor that is not a listening socket',
  ],
  'Windows has no modes of files': [
    'owner-only permissions from the moment',
    'throw EACCES without read or write permission',
    'world-readable',
    'rejects with EACCES without permission',
  ],
  'There is no C compiler in Wine': [
    'zcertstore of a directory follows changes to the files',
    'zcertstore of a directory has the secret keys',
    'zcertstore of a directory drops inserted certificates',
    'zcertstore of a directory stays empty',
    'zcertstore with a loader calls it on each access',
    'saved by C',
    'uses the first of two files with the same key',
    'lets a client in C',
    'match those that C writes',
    'are read by C',
    '256-byte buffer',
    'with a directory is compatible with C',
    'is read by C',
    'is read from C',
    'a libzmq that was built without CURVE',
  ],
  'Wine makes no symbolic links': [
    'when it is a device',
    'when it is a loop of links',
    'through a planted symbolic link',
    'follows links to files',
    'while a link has no target',
    'not certificates as problems',
    'if the path is a broken link',
  ],
  'Windows has no mount namespaces': ['when the disk is full', 'if the public file cannot be replaced'],
  'Windows counts CPU time in steps of 10 ms or more': ['at a cost that does not grow with their number'],
  'The native packages have drafts': ['if the library has no drafts'],
  'Windows has no /proc': [
    'serve ten thousand connections',
    'even while this thread blocks',
    'if the thread was not ready yet',
  ],
  'Windows has no mkfifo': [
    'report why a file cannot be used',
    'report why they cannot be used',
    'when it is a pipe',
    'skips and reports files that are not certificates',
  ],
  'Wine binds UDP sockets to addresses that the machine does not have': [
    'Datagram reports why it cannot be bound',
  ],
  'Windows has no syslog': ['writes to syslog'],
  'Node does not close stderr on Windows': ['if the log stream is closed'],
  'Windows reports ENOENT for a path below a file': ['below a file throw ENOTDIR'],
}

const skippedEntries = Object.values(SKIPPED_BY_REASON).flat()

/** Parts of the titles of skipped tests. */
export const skippedTitles = skippedEntries.filter((each) => !each.endsWith('.test.ts'))

/** @param {string} file */
export function isSkippedFile(file) {
  return skippedEntries.includes(file.replaceAll('\\', '/'))
}
