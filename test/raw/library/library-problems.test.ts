import assert from 'node:assert/strict'
import { libraryNotFoundError } from '../../../src/raw/library/library-problems.ts'

describe('a library that cannot be loaded because no descriptors are left', () => {
  it('is reported as EMFILE, without advice to install it', () => {
    const reason = 'libczmq.so.4: cannot open shared object file: Too many open files'
    const { code, message } = libraryNotFoundError([{ path: 'libczmq.so.4', reason }], undefined)
    assert.deepEqual([code, /install/.test(message)], ['EMFILE', false])
  })
})
