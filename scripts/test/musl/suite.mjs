// Selects the tests that run on musl.

import { testFiles } from '../files.mjs'
import { nativeSuite } from '../native/suite.mjs'

/** The tests that depend most on the C library. */
const brief =
  /^test\/(event-loop\/watch|guards\/thread-|native\/|zctx\/|zstr\/|security\/curve\.|sockets\/(draft|frame-sizes|send|receive)\.)/

/** @param {'full' | 'brief'} extent */
export function filesOf(extent) {
  return extent === 'brief'
    ? testFiles('quick').filter((file) => brief.test(file))
    : testFiles('all').filter((file) => nativeSuite.test(file))
}
