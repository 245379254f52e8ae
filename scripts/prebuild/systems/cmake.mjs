// CMake options that several systems share.

import { toolOf } from '../job.mjs'

/**
 * The path is relative to libzmq's sources in build/prebuild, because options are part of a cache key that
 * all clones share.
 */
export const unityBuild = '-DCMAKE_PROJECT_INCLUDE=../../../../packages/native/unity.cmake'

/**
 * CMake cannot find the archiver that belongs to zig.
 *
 * @param {import('../job.mjs').Job} job
 */
export function archiverOptions(job) {
  return [`-DCMAKE_AR=${toolOf(job, 'ar')}`, `-DCMAKE_RANLIB=${toolOf(job, 'ranlib')}`]
}
