// Verifies an ad hoc code signature: a digest of each page of the file. macOS kills a process that reads a
// page whose digest is wrong.

import { createHash } from 'node:crypto'

const CSMAGIC_EMBEDDED_SIGNATURE = 0xfade0cc0
const CSMAGIC_CODEDIRECTORY = 0xfade0c02
const CS_ADHOC = 2
const DIGEST_SIZE = 32

/**
 * @param {Buffer} file
 * @param {number | null} offset the signature's offset in the file
 * @returns {string | null} the problem, or null if the signature is valid
 */
export function findSignatureProblem(file, offset) {
  if (offset === null || file.readUInt32BE(offset) !== CSMAGIC_EMBEDDED_SIGNATURE) return 'is not signed'
  const directory = file.subarray(offset + file.readUInt32BE(offset + 16))
  if (directory.readUInt32BE(0) !== CSMAGIC_CODEDIRECTORY || (directory.readUInt32BE(12) & CS_ADHOC) === 0)
    return 'has no ad hoc signature'
  const digests = directory.subarray(directory.readUInt32BE(16))
  const pages = directory.readUInt32BE(28)
  const signed = file.subarray(0, directory.readUInt32BE(32))
  const pageSize = 2 ** directory.readUInt8(39)
  if (signed.length !== offset || pages !== Math.ceil(offset / pageSize)) return 'is only partly signed'
  for (let page = 0; page < pages; page++) {
    const actual = createHash('sha256').update(signed.subarray(page * pageSize, (page + 1) * pageSize))
    if (!actual.digest().equals(digests.subarray(page * DIGEST_SIZE, (page + 1) * DIGEST_SIZE)))
      return `was changed after it was signed, in page ${page}`
  }
  return null
}
