// Checks the size of the native binaries. Every user downloads one, so they must stay small.

/** @typedef {import('./read.mjs').Package} Package */

/** The size limit of an unpacked binary. */
const LARGEST = 2.5e6

/**
 * @param {Package} each
 * @returns {string[]}
 */
export function sizeProblems({ manifest, files }) {
  return [...files]
    .filter(([file, size]) => file.endsWith('.node') && size > LARGEST)
    .map(
      ([file, size]) =>
        `${manifest.name}: ${file} has ${megabytes(size)} MB, more than ${megabytes(LARGEST)} MB`,
    )
}

/** @param {number} bytes */
function megabytes(bytes) {
  return (bytes / 1e6).toFixed(2)
}
