// Checks the size of the native binaries. Every user downloads one, so they must stay small.

/** @typedef {import('./read.mjs').Package} Package */

/** The size limit of an unpacked binary. */
const MAX_BINARY_BYTES = 2.5e6

/**
 * @param {Package} each
 * @returns {string[]}
 */
export function findSizeProblems({ manifest, files }) {
  return [...files]
    .filter(([file, size]) => file.endsWith('.node') && size > MAX_BINARY_BYTES)
    .map(
      ([file, size]) =>
        `${manifest.name}: ${file} has ${formatMegabytes(size)} MB, more than ${formatMegabytes(MAX_BINARY_BYTES)} MB`,
    )
}

/** @param {number} bytes */
function formatMegabytes(bytes) {
  return (bytes / 1e6).toFixed(2)
}
