import assert from 'node:assert/strict'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { zcert } from '../../src/index.ts'
import { freshFolder } from '../helpers/folder.ts'

type Failures = Partial<Record<'fsyncSync' | 'renameSync' | 'rmSync', string>>

/** Makes functions of `fs` fail with the given codes during `action`. */
function withFailures(failures: Failures, action: () => void): void {
  const { fsyncSync, renameSync, rmSync } = fs
  for (const [name, code] of Object.entries(failures)) {
    const fail = () => {
      throw Object.assign(new Error(code), { code })
    }
    Object.assign(fs, { [name]: fail })
  }
  syncBuiltinESMExports()
  try {
    action()
  } finally {
    Object.assign(fs, { fsyncSync, renameSync, rmSync })
    syncBuiltinESMExports()
  }
}

describe('saving a certificate on a disk that fails and becomes read-only', () => {
  const folder = freshFolder()

  for (const step of ['fsyncSync', 'renameSync'])
    it(`throws the error of ${step} instead of the cleanup's, and keeps the old files`, () => {
      using old = zcert.new()
      using next = zcert.new()
      const path = join(folder(), 'key')
      zcert.save(old, path)
      assert.throws(() => withFailures({ [step]: 'EIO', rmSync: 'EROFS' }, () => zcert.save(next, path)), {
        name: 'CzmqError',
        code: 'EIO',
        message: /key(_secret)?' cannot be written/,
      })
      using loaded = zcert.load(path)
      assert.equal(zcert.secretTxt(loaded), zcert.secretTxt(old))
    })
})
