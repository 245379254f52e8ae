// Selects the tests that run on musl.

import { listTestFiles } from '../files.mjs'
import { NATIVE_SUITE } from '../native/suite.mjs'

/** The tests that depend most on the C library. */
const BRIEF_SUITE =
  /^test\/(event-loop\/watch|guards\/thread-|native\/|zctx\/|zstr\/|security\/curve\.|sockets\/(draft|frame-sizes|send|receive)\.)/

/** @param {'full' | 'brief'} extent */
export function selectTestFiles(extent) {
  return extent === 'brief'
    ? listTestFiles('quick').filter((file) => BRIEF_SUITE.test(file))
    : listTestFiles('all').filter((file) => NATIVE_SUITE.test(file))
}
