// The tests that are skipped on Windows, because Windows or Wine lacks a feature.

/**
 * Paths of test files and parts of test titles, grouped by reason.
 *
 * @type {Record<string, string[]>}
 */
const SKIPPED_BY_REASON = {
  'Windows has no poll(2)': ['wait by poll(2)', 'no descriptors left for the pipe', '(poll)'],
  'libzmq for Windows is built without IPC': [
    'binds a PUB socket to each endpoint',
    'over ipc',
    'clients by ipc',
  ],
  'Windows has no signals; test/system/platforms/windows.test.ts presses Ctrl-C instead': [
    'that is stopped',
    'ends with 0, so that the listener can run',
    'test/sockets/interrupted.long.test.ts',
    'test/zmsg/interrupt.test.ts',
    'test/zpoller/signals.test.ts',
    'test/zsock/signals.test.ts',
    'test/zsys/interrupts.test.ts',
    'which signals end or interrupt',
    'by a signal',
    'by SIG',
  ],
  'Windows has no network namespaces': ['test/discovery/beacon-network.long.test.ts'],
  'Windows has no setrlimit': [
    'puts clients off whose files it cannot read',
    'throws EMFILE at once',
    'when no file descriptor is left',
    'test/system/agents/room.test.ts',
  ],
  'Windows cannot watch pipes, only sockets': [
    'polls descriptors',
    'handler of a broken descriptor',
    'watching descriptors (addon)',
  ],
  'On Windows the addon is in one file with the library': ['by an addon that is not there'],
  'The native packages have no GSSAPI': ['socket options gssapi', 'is gssapi by', 'takes gssapi_'],
  'useFd is refused on Windows': [
    'useFd of z',
    'a descriptor to bind to',
    'a descriptor that is no listening socket',
  ],
  'Windows has no modes of files': [
    'for their owner alone',
    'throw EACCES to those',
    'everybody can read',
    'rejects with EACCES what it may not do',
  ],
  'There is no C compiler in Wine': [
    'zcertstore of a directory follows what happens there',
    'zcertstore of a directory has the secret keys',
    'zcertstore of a directory loses what was inserted',
    'zcertstore of a directory stays empty',
    'zcertstore with a loader asks it each time',
    'what C has saved',
    'takes the first of two files with the same key',
    'lets a client in C',
    'are those that C writes',
    'are read by C',
    'fit into 256 bytes of CZMQ',
    'is one for C, too',
    'is read by C',
    'is read from C',
    'without CURVE in libzmq',
  ],
  'Wine makes no symbolic links': [
    'when it is a device',
    'when it is a loop of links',
    'through a link that somebody',
    'follows links to files',
    'while a link has no target',
    'has problems with what is no certificate',
  ],
  'Windows has no mount namespaces': ['when the disk is full', 'when the public one cannot take its place'],
  'Windows counts CPU time in steps of 10 ms or more': ['at a cost that does not grow with their number'],
  'The native packages have drafts': ['where the library has no drafts'],
  'Windows has no /proc': [
    'serve ten thousand connections',
    'also while this thread blocks',
    'before it was there, that is an error at once',
  ],
  'Windows has no mkfifo': [
    'say why a file cannot be used',
    'say why they cannot be used',
    'when it is a pipe',
    'skips and reports what is not a certificate',
  ],
  'Wine binds UDP sockets to addresses that the machine does not have': [
    'Datagram says why it cannot be bound',
  ],
  'Windows has no syslog': ['goes to syslog'],
  'Node does not close stderr on Windows': ['the process has no such stream'],
  'Windows reports ENOENT for a path below a file': ['below a file throw ENOTDIR'],
}

const skippedEntries = Object.values(SKIPPED_BY_REASON).flat()

/** Parts of the titles of skipped tests. */
export const skippedTitles = skippedEntries.filter((each) => !each.endsWith('.test.ts'))

/** @param {string} file */
export function isSkippedFile(file) {
  return skippedEntries.includes(file.replaceAll('\\', '/'))
}
