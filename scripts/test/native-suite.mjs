// Which tests run with the library of a native package instead of the system's.

/** Sockets, namespaces, the addon, and how processes and threads end. */
export const nativeSuite = /^test\/(sockets|event-loop|exit|threads|native|guards|endpoints|z[\w-]+)\//

/** Tests that cannot run with it, by a part of their full names, with the reason. @type {Record<string, string>} */
const exceptions = {
  'to go on without CURVE in libzmq': "links with the system's libczmq",
  'by an addon that is not there': 'the native package always has the addon',
  'where the library has no drafts': 'the native package has drafts',
  gssapi: 'the native package has no GSSAPI',
}

/** Options of mocha that leave out the exceptions. */
export const withoutExceptions = ['--invert', `--grep=${Object.keys(exceptions).join('|')}`]
