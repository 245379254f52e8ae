// Which tests run on musl.

import { testFiles } from '../test/files.mjs'

/** Sockets, namespaces, the addon, and how processes and threads end. */
const full = /^test\/(sockets|event-loop|exit|threads|native|guards|endpoints|z[\w-]+)\//
/** What depends most on the C library. */
const brief =
  /^test\/(event-loop\/watch|guards\/thread-|native\/|zctx\/|zstr\/|sockets\/(curve|draft|frame-sizes|send|receive)\.)/

/** Tests that cannot run here, by a part of their full names, with the reason. @type {Record<string, string>} */
const exceptions = {
  'to go on without CURVE in libzmq': "links with the system's libczmq, which is for glibc",
  'by an addon that is not there': 'the native package always has the addon',
  'where the library has no drafts': 'the native package has drafts',
  gssapi: 'the native package has no GSSAPI',
}

/** @param {'full' | 'brief'} extent */
export function filesOf(extent) {
  return extent === 'brief'
    ? testFiles('quick').filter((file) => brief.test(file))
    : testFiles('all').filter((file) => full.test(file))
}

/** Options of mocha that leave out the exceptions. */
export const withoutExceptions = ['--invert', `--grep=${Object.keys(exceptions).join('|')}`]
