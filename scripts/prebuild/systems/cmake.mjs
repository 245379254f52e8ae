// CMake options that several systems share.

import { toolOf } from '../job.mjs'

/** The path starts at libzmq's sources in build/prebuild: options are part of the cache key, which all clones share. */
export const unityBuild = '-DCMAKE_PROJECT_INCLUDE=../../../../packages/native/unity.cmake'

/**
 * CMake cannot find the archiver that belongs to zig.
 *
 * @param {import('../job.mjs').Job} job
 */
export function archiverOptions(job) {
  return [`-DCMAKE_AR=${toolOf(job, 'ar')}`, `-DCMAKE_RANLIB=${toolOf(job, 'ranlib')}`]
}
